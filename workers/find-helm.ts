import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { AdmissionRefusedError } from '../activities/request-errors.ts';
import { toolPath } from '../config/tool-paths.mjs';

const setup = fileURLToPath(new URL('../setup/main.mjs', import.meta.url));

/** Returns the path of helm. The first time, set-up installs it; parallel calls wait for each other at set-up's lock. */
export async function findHelm(): Promise<string> {
  const path = toolPath('helm');
  if (existsSync(path)) return path;
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [setup, '--only', 'helm'], (error, _stdout, stderr) => {
      if (error === null) resolve(path);
      else reject(new AdmissionRefusedError(`the worker cannot install helm on its host. Set-up said:\n${stderr.trim().slice(-1500)}`));
    });
  });
}
