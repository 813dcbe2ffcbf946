// An import reads its file several times, and a pipe can be read only once. So the pipe is first saved in a private scratch file.
import { constants, createReadStream, openSync, statSync } from 'node:fs'
import { mkdtemp, writeFile } from 'node:fs/promises'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cancelled } from '../../../base/failures.ts'
import { writeFailure } from '../../../base/files/file-errors.ts'
import { discardPathSync } from '../../../base/files/file-operations.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { untilAborted } from '../../shell/input-lines.ts'
import type { ImportCommandContext } from './import-options.ts'

/** Returns the path of a regular file with the content of `path`. A scratch file is removed when the command ends. */
export async function spoolIfPiped({ io, rest, onClose }: ImportCommandContext, path: string): Promise<string> {
  const isStandardInput = rest[0] === '-' || path === '/dev/stdin'
  if (!isStandardInput && !isPipe(path)) return path
  if (isStandardInput && io.inputKind === 'terminal') throw new UsageFailure('pipe the records into the command, or name a file')
  const { signal } = io
  const copyPath = await createScratchPath(onClose)
  try {
    await writeFile(copyPath, untilAborted(isStandardInput ? io.input : openPipe(path, onClose), signal))
  } catch (error) {
    throw writeFailure(error as Error, `cannot save the input in ${tmpdir()}`)
  }
  if (signal.aborted) throw cancelled(signal)
  return copyPath
}

/** Only this process can open its file descriptors, but the app may have to run the import. */
function isPipe(path: string): boolean {
  try {
    return statSync(path).isFIFO() || path.startsWith('/dev/fd/')
  } catch {
    // Opening the file reports this.
    return false
  }
}

/** A file stream blocks a thread while the pipe is silent, and the process cannot exit until it returns. A socket does not. */
function openPipe(path: string, onClose: ImportCommandContext['onClose']): AsyncIterable<Uint8Array> {
  // On macOS, a socket may miss the end of a named pipe.
  if (process.platform !== 'linux' || !statSync(path).isFIFO()) return createReadStream(path)
  const socket = new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false })
  onClose(async () => await Promise.resolve(void socket.destroy()))
  return socket
}

async function createScratchPath(onClose: ImportCommandContext['onClose']): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'brokerbench-import-')).catch((error: unknown) => {
    throw writeFailure(error as Error, `cannot save the input in ${tmpdir()}`)
  })
  const remove = () => {
    process.off('exit', remove)
    discardPathSync(folder, { recursive: true })
  }
  // A second Ctrl+C exits without closing the command.
  process.on('exit', remove)
  onClose(async () => await Promise.resolve(remove()))
  return join(folder, 'input')
}
