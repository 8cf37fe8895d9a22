import { exemptThisHost } from '../config/proxy.mjs';
import { runCommand } from './run-command.ts';

// Makes new files readable only by the user, because they may contain secrets of clusters.
process.umask(0o077);
exemptThisHost(process.env);

// Ends quietly if the reader of standard output closes it early, as `head` does.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
});

await runCommand(process.argv.slice(2));
