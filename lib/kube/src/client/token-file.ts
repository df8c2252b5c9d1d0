/** Supports `tokenFile` in a kubeconfig. The token is rotated, so the file is read each time. */
import type { RequestOptions } from 'node:https';
import type { User } from '@kubernetes/client-node';
import { readInputFile } from '@radondb/runtime/files';
import { TOKEN_FILE } from './kubeconfig-files.ts';

/** A client-node authenticator. */
export class TokenFile {
  isAuthProvider(user: User): boolean {
    return user.authProvider?.name === TOKEN_FILE;
  }

  async applyAuthentication(user: User, options: RequestOptions): Promise<void> {
    const token = String(await readInputFile(user.authProvider.config.path)).trim();
    options.headers = { ...options.headers, Authorization: `Bearer ${token}` };
  }
}
