import { segmentFileName } from '../../../kafka/model/file-names.ts'
import type { TopicPartition } from '../../../kafka/model/ids.ts'
import type { LogContext } from '../log-context.ts'
import { partitionMetadataName } from '../directory/meta-properties.ts'
import type { Segment } from '../segments/segment.ts'

const copyBlockBytes = 1024 * 1024

/**
 * Backs up committed records before they are truncated (DISK-44 in docs/rules). The backup is a `-stray` partition directory, which no
 * broker deletes. The records are durable there when a method returns.
 */
export class TruncationBackup {
  readonly #context: LogContext
  readonly #log: TopicPartition & { readonly directory: string }
  #directory: string | undefined

  constructor(context: LogContext, log: TopicPartition & { readonly directory: string }) {
    this.#context = context
    this.#log = log
  }

  /** The backup directory; undefined as long as nothing has been saved. */
  get directory(): string | undefined {
    return this.#directory
  }

  /** Moves the `.log` files of whole segments. The caller removes the segments from the log. */
  moveSegments(segments: readonly Segment[]): void {
    const { files } = this.#context
    for (const { logPath, baseOffset } of segments) {
      if (files.sizeOf(logPath) === 0) continue
      files.sync(logPath)
      const directory = this.#makeDirectory()
      files.rename(logPath, `${directory}/${segmentFileName(baseOffset, '.log')}`)
      files.syncDirectory(directory)
    }
  }

  /** Copies the bytes of a segment from `position` on, as a segment that begins at `baseOffset`. */
  copyTail({ logPath }: Segment, position: number, baseOffset: number): void {
    const { files } = this.#context
    const sizeBytes = files.sizeOf(logPath) - position
    if (sizeBytes <= 0) return
    const directory = this.#makeDirectory()
    const path = `${directory}/${segmentFileName(baseOffset, '.log')}`
    const block = new Uint8Array(Math.min(copyBlockBytes, sizeBytes))
    for (let copiedBytes = 0; copiedBytes < sizeBytes; copiedBytes += block.length) {
      const readBytes = files.read(logPath, block, position + copiedBytes)
      files.write(path, [block.subarray(0, readBytes)], copiedBytes)
    }
    files.sync(path)
    files.close(path)
    files.syncDirectory(directory)
  }

  /** Creates the backup directory on first use, with a copy of the log's `partition.metadata`. */
  #makeDirectory(): string {
    if (this.#directory !== undefined) return this.#directory
    const { files } = this.#context
    const directory = this.#context.newStrayPath(this.#log)
    files.makeDirectory(directory)
    const partitionMetadata = files.readAll(`${this.#log.directory}/${partitionMetadataName}`)
    if (partitionMetadata !== undefined)
      files.writeWhole(`${directory}/${partitionMetadataName}`, partitionMetadata, { isDurable: false })
    files.syncDirectory(files.root)
    this.#directory = directory
    return directory
  }
}
