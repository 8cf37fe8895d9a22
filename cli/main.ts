import { exemptThisHost } from '../config/proxy.mjs';
import { runCommand } from './run-command.ts';

// Makes new files readable only by the user, because they may contain secrets of clusters.
process.umask(0o077);
exemptThisHost(process.env);

await runCommand(process.argv.slice(2));
