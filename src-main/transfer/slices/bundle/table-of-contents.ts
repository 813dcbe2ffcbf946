// The table of contents of a bundle, which is a ZIP archive with a slice of a cluster. The records are stored in pieces: archive
// entries that each hold consecutive record batches of one partition.
import { z } from 'zod'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { type SliceContents, sliceContents } from '../../../contract/slice-contents.ts'

/** Increment it if an earlier release would misread a bundle. All formats must remain readable (docs/reference/file-formats.md). */
export const bundleFormat = 1
export const contentsPath = 'contents.json'
export const contentsBytesMax = 134_217_728
export const bundleFilesMax = 500_000
/** Pieces are a few megabytes, but a batch is never split. */
const pieceBytesMax = 268_435_456

const piece = z.object({
  /** The entry name in the archive. It is never used as a path on disk. */
  path: z.string().max(1_000),
  topic: z.string().max(249),
  partition: z.number().int().min(0),
  /** The uncompressed size. */
  bytes: z.number().int().min(1).max(pieceBytesMax),
})

/** The schema of `contents.json`. Each partition's pieces are listed in offset order. */
export const tableOfContents = sliceContents.extend({ pieces: z.array(piece).max(bundleFilesMax) })

export type BundlePiece = z.output<typeof piece>
export type TableOfContents = z.output<typeof tableOfContents>

// `JSON.stringify` puts each property on its own line. The following pattern finds the small objects whose lines are then joined. It knows
// them by their first property: `from` in a partition's offset range, `path` in a piece, and `topic` in a group's offset.
const firstProperty = String.raw` +"(?:from|path|topic)":.*\n`
const furtherProperty = String.raw` +".*\n`
/** This cannot match inside a JSON string, which has no line breaks. */
const flatObjectPattern = new RegExp(String.raw`\{\n${firstProperty}(?:${furtherProperty})+ +\}`, 'g')

/** Formats the table as indented JSON, with only one line per piece and partition, since there may be thousands. */
export function formatContents(contents: SliceContents, pieces: readonly BundlePiece[]): string {
  const text = JSON.stringify({ format: bundleFormat, ...contents, pieces }, null, 2)
  return `${text.replace(flatObjectPattern, row => row.replace(/\n +/g, ' '))}\n`
}

const compressionRatioMax = 500
/** Up to this size, any compression ratio is accepted. */
export const unpackedBytesAlwaysAllowed = 67_108_864

/** Guards against zip bombs: whether a file of this size is allowed to expand to `unpackedBytes`. */
export const mayUnpackTo = (fileBytes: number, unpackedBytes: number): boolean =>
  unpackedBytes <= Math.max(unpackedBytesAlwaysAllowed, compressionRatioMax * fileBytes)

export const sumPieceBytes = (pieces: readonly BundlePiece[]): number => pieces.reduce((sum, it) => sum + it.bytes, 0)

/** Indexes pieces by partition. */
export function piecesByPartition<T extends BundlePiece>(
  pieces: readonly T[],
): (topic: string, partition: number) => readonly T[] {
  const piecesByKey = groupedBy(pieces, it => `${it.topic}/${it.partition}`)
  return (topic, partition) => piecesByKey.get(`${topic}/${partition}`) ?? []
}

/** Cross-checks a table that has passed schema validation, and describes the first inconsistency. */
export function findInconsistency({ pieces, topics }: TableOfContents): string | undefined {
  const partitionCounts = new Map(topics.map(topic => [topic.name, topic.partitions.length]))
  if (partitionCounts.size < topics.length) return 'it names a topic twice'
  if (topics.some(topic => topic.partitions.some(it => it.to < it.from))) return 'a partition ends before it begins'
  if (new Set(pieces.map(it => it.path)).size < pieces.length) return 'it names a piece twice'
  const isStray = (it: BundlePiece) => it.partition >= (partitionCounts.get(it.topic) ?? 0)
  return pieces.some(isStray) ? 'it has records of a partition that it does not list' : undefined
}
