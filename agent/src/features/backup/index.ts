/** Backups, the binlog archive, and restores. */
import type { Feature } from '../../feature.ts';
import { archive } from './archive/archive.ts';
import { archiveFill } from './archive/archive-fill.ts';
import { LastUpload } from './archive/last-upload.ts';
import { checkBackup, offerDonor } from './backup-source.ts';
import { restoreHandlers, withRestore } from './restore/handlers.ts';
import { RestoreManager } from './restore/manager.ts';

export const backup: Feature = {
  tasks: [archive, archiveFill],
  create({ context, isInContainer, taskReport }) {
    const restores = new RestoreManager(context);
    const upload = new LastUpload(context, isInContainer);
    return {
      handlers: {
        ...restoreHandlers(context, restores),
        backupDonor: (request, { signal }) => offerDonor(context, request, signal),
        snapshotDonor: async (request, { signal }) => ({
          member: (await offerDonor(context, request, signal)).member,
        }),
        backupCheck: (request) => checkBackup(context, request),
      },
      report: () => ({ ...(upload.report && { archive: upload.report }) }),
      amendStatus: async (report) => withRestore(report, await restores.report()),
      async stop(closed) {
        // The archiver's report is removed when its task ends.
        const archived = taskReport().archive?.archived ?? '';
        await closed;
        await upload.run(archived);
      },
    };
  },
};
