// Builds and parses the names of files and directories in a log directory (docs/rules/files.md).

export type SegmentFileKind = '.log' | '.index' | '.timeindex' | '.txnindex' | '.snapshot'

export const deletedSuffix = '.deleted'
export const cleanedSuffix = '.cleaned'
export const swapSuffix = '.swap'

const directoryNameMax = 255

/** For example `00000000000000001200.log`. */
export const segmentFileName = (offset: number, kind: SegmentFileKind): string => String(offset).padStart(20, '0') + kind

interface SegmentFileName {
  readonly offset: number
  readonly kind: SegmentFileKind
  readonly suffix: '' | typeof deletedSuffix | typeof cleanedSuffix | typeof swapSuffix
}

const segmentFilePattern = /^(\d{20})(\.log|\.index|\.timeindex|\.txnindex|\.snapshot)(\.deleted|\.cleaned|\.swap|)$/

/** Undefined for files that do not belong to a segment. */
export function parseSegmentFileName(name: string): SegmentFileName | undefined {
  const match = segmentFilePattern.exec(name)
  if (match === null) return undefined
  return {
    offset: Number(match[1]),
    kind: match[2] as SegmentFileKind,
    suffix: match[3] as SegmentFileName['suffix'],
  }
}

/** Returns the base offsets of all files of a kind, in ascending order. Files that are being deleted or replaced do not count. */
export const baseOffsetsIn = (names: readonly string[], kind: SegmentFileKind): number[] =>
  names
    .map(parseSegmentFileName)
    .flatMap(it => (it?.kind === kind && it.suffix === '' ? [it.offset] : []))
    .sort((a, b) => a - b)

/** A `.checkpoint` file is a snapshot of the KRaft metadata log. It has the state that results from all records before `endOffset`. */
interface CheckpointName {
  readonly endOffset: number
  readonly epoch: number
}

export const checkpointFileName = ({ endOffset, epoch }: CheckpointName): string =>
  `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`

/** Undefined for other files. */
export function parseCheckpointFileName(name: string): CheckpointName | undefined {
  const match = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name)
  return match === null ? undefined : { endOffset: Number(match[1]), epoch: Number(match[2]) }
}

export type DirectorySuffix = '-delete' | '-future' | '-stray'

interface PartitionDirectoryName {
  readonly topic: string
  readonly partition: number
  readonly suffix: DirectorySuffix | undefined
}

export const partitionDirectoryName = (topic: string, partition: number): string => `${topic}-${partition}`

/** `<topic>-<partition>.<32 hex>-delete`. The topic is shortened so that the name has at most 255 characters. */
export function suffixedDirectoryName(topic: string, partition: number, uniqueHex: string, suffix: DirectorySuffix): string {
  const tail = `-${partition}.${uniqueHex}${suffix}`
  return topic.slice(0, directoryNameMax - tail.length) + tail
}

/**
 * A replica that moves to another log directory is copied to `<topic>-<partition>.<32 hex>-future`. As in Kafka, the move is allowed only
 * if that name fits without shortening the topic.
 */
export const futureNameFits = (topic: string, partition: number): boolean =>
  `${topic}-${partition}.`.length + 32 + '-future'.length <= directoryNameMax

const suffixedPattern = /^(.*)-(\d+)\.[0-9a-f]{32}(-delete|-future|-stray)$/
/** Matches `<topic>-<partition>`, but not the broker's own directories such as `#postponed-changes-1`, which only look like that. */
const unsuffixedPattern = /^(?!#)(.+)-(\d+)$/

/** The partition number follows the last `-`, and suffixes begin at the last `.`. Undefined for other directories. */
export function parsePartitionDirectoryName(name: string): PartitionDirectoryName | undefined {
  const suffixed = suffixedPattern.exec(name)
  if (suffixed !== null) {
    return { topic: suffixed[1]!, partition: Number(suffixed[2]), suffix: suffixed[3] as DirectorySuffix }
  }
  const unsuffixed = unsuffixedPattern.exec(name)
  if (unsuffixed === null || !Number.isSafeInteger(Number(unsuffixed[2]))) return undefined
  return { topic: unsuffixed[1]!, partition: Number(unsuffixed[2]), suffix: undefined }
}
