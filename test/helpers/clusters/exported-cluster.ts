import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { projectFolder } from '../app/serve-process.ts'

export interface ComposeService {
  readonly image: string
  readonly hostname: string
  readonly user: string
  readonly working_dir: string
  readonly command: readonly string[]
  readonly volumes: readonly string[]
  readonly ports: readonly string[]
}

export const readComposeServices = (folder: string) =>
  (parse(readFileSync(join(folder, 'compose.yaml'), 'utf8')) as { services: Record<string, ComposeService> }).services

/** Runs a built program to its end. */
export const runBuilt = (entry: 'export' | 'kafka-commands', ...args: readonly string[]) =>
  new Promise<{ readonly status: unknown; readonly stdout: string; readonly stderr: string }>(resolve => {
    execFile(process.execPath, [join(projectFolder, 'out', 'main', `${entry}.js`), ...args], (error, stdout, stderr) =>
      resolve({ status: error === null ? 0 : error.code, stdout, stderr }),
    )
  })
