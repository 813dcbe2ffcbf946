// The temporary file in which a sorted export keeps the lines that don't fit into memory.
import { randomUUID } from 'node:crypto'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { discardPath } from '../../base/files/file-operations.ts'

/** A range of bytes in a scratch file. */
export interface FileSpan {
  readonly position: number
  readonly length: number
}

/** Temporary storage. Calls must not overlap. */
export interface ScratchFile {
  append(bytes: Uint8Array): Promise<FileSpan>
  read(span: FileSpan): Promise<Buffer>
  /** Frees the space. Never fails. */
  close(): Promise<void>
}

/** Only the user can read the file. It is unlinked at once, so the system frees its space even if the process is killed. */
export async function openScratchFile(folder: string): Promise<ScratchFile> {
  const path = join(folder, `.brokerbench-sort-${randomUUID()}`)
  const handle = await open(path, 'wx+', 0o600)
  await discardPath(path)
  let sizeBytes = 0
  return {
    async append(bytes) {
      const position = sizeBytes
      await writeAll(handle, bytes, position)
      sizeBytes += bytes.length
      return { position, length: bytes.length }
    },
    read: span => readSpan(handle, span),
    async close() {
      await handle.close().catch(() => undefined)
      // Unlink it again, because some network drives cannot unlink a file while it is open.
      await discardPath(path)
    },
  }
}

/** A single call of `write` may write only some of the bytes. */
async function writeAll(handle: FileHandle, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length; ) {
    const { bytesWritten } = await handle.write(bytes, done, bytes.length - done, position + done)
    done += bytesWritten
  }
}

async function readSpan(handle: FileHandle, { position, length }: FileSpan): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length)
  for (let done = 0; done < length; ) {
    const { bytesRead } = await handle.read(bytes, done, length - done, position + done)
    if (bytesRead === 0) throw new Error('the temporary file for sorting has been truncated')
    done += bytesRead
  }
  return bytes
}
