/** The site of website.py, with the guide's settings. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '../../../../support/machine/ports.ts';
import { blocks, serve, shell } from './guide.ts';
import { fetchDjango } from './programs.ts';

const OTHER_SETTINGS = `
SECRET_KEY = "test"
ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "website"
INSTALLED_APPS = [f"django.contrib.{app}" for app in ["auth", "contenttypes", "sessions"]]
`;

export async function startDjango({ folder, env: binding }) {
  await writeFile(join(folder, 'settings.py'), blocks('Settings', 'python')[0] + OTHER_SETTINGS);
  const env = {
    ...binding,
    PYTHONPATH: [folder, import.meta.dirname, await fetchDjango()].join(':'),
    PYTHONDONTWRITEBYTECODE: '1',
    DJANGO_SETTINGS_MODULE: 'settings',
  };
  const [port] = await freePorts(1);
  const command = ['python3', '-c', `import website; website.serve(${port})`];
  const url = `http://127.0.0.1:${port}/`;
  return {
    stop: await serve(command, port, folder, env),
    manage: (args: string) => shell(`python3 -m django ${args}`, folder, env),
    async write(name: string) {
      const response = await fetch(url + encodeURIComponent(name), { method: 'POST' });
      await response.arrayBuffer();
      return response.status === 201;
    },
    read: async (): Promise<string[]> => await (await fetch(url)).json(),
  };
}
