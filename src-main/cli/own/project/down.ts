import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { findUserDirectory } from '../../../startup/data-directory.ts'
import { projectDataDirectory } from '../../../settings/project/find-project.ts'
import { rejectForeignProjectData } from '../../../settings/project/project-data.ts'
import { ownCommands } from '../../../setup/flags.mjs'
import { parseProgramFlags } from '../parsed-flags.ts'
import {
  callProjectProcess,
  hasBeenStarted,
  isDirectoryInUse,
  chooseProjectFile,
  lockStart,
  pollIntervalMs,
  silenceMaxMs,
  silentProcessFailure,
} from './project-process.ts'

/** The `down` command. It does not read the project's file, so it works while that has a mistake. */
export async function down(args: readonly string[]): Promise<number> {
  const flags = parseProgramFlags(args, ownCommands.down)
  const directory = resolve(flags.lastValue('data') ?? projectDataDirectory(chooseProjectFile(flags.lastValue('file'))))
  if (!flags.has('data')) rejectForeignProjectData(directory, findUserDirectory())
  const wasRunning = await stopProjectProcess(directory)
  process.stdout.write(
    wasRunning ? `Stopped the cluster. Its data stays in ${directory}.\n` : `No cluster is running in ${directory}.\n`,
  )
  return 0
}

/** Stops a cluster that is running or starting, and resolves when its directory is free. Returns false if there was none. */
export async function stopProjectProcess(directory: string): Promise<boolean> {
  if (!hasBeenStarted(directory) && !existsSync(join(directory, 'up.lock'))) return false
  const deadlineMs = performance.now() + silenceMaxMs
  let wasRunning = false
  for (;;) {
    if ((await callProjectProcess(directory, { name: 'project.stop' })) !== undefined) wasRunning = true
    else if (isIdle(directory)) return wasRunning
    if (performance.now() > deadlineMs) throw silentProcessFailure(directory)
    await sleep(pollIntervalMs)
  }
}

function isIdle(directory: string): boolean {
  const startLock = lockStart(directory)
  try {
    return startLock !== undefined && !isDirectoryInUse(directory)
  } finally {
    startLock?.release()
  }
}
