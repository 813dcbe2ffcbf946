// What the `copy` command prints: the preview of a dry run, the progress of a copy, and its result.
import { encodingText, leftOutText } from '../../../shared/wording/copy-text.ts'
import { formatMasking } from '../../../shared/wording/mask-report.ts'
import { formatCount, formatDuration, plural } from '../../../shared/text/numbers.ts'
import { type Coverage } from '../../../contract/coverage.ts'
import type { CopyPreview, CopyProgress } from '../../../contract/views/copy.ts'
import type { CopyRequest } from '../../../transfer/copy/copy-context.ts'
import { createSafeValuesPrinter, suggestKeepSafe } from '../masking/mask-options.ts'
import { shellText, withoutControls } from '../../../shared/text/shell-text.ts'
import type { CommandIo } from '../../shell/io.ts'
import type { CopyCommandContext } from './copy-options.ts'

export const previewRowsMax = 5

export async function printCopyPreview(
  { given, io }: CopyCommandContext,
  preview: CopyPreview,
  { topic, to }: CopyRequest,
): Promise<void> {
  const { records, target, warnings, schemas, rows, masking } = preview
  const targetText = `${target.exists ? '' : 'the new topic '}${to.topic} (${plural(target.partitionCount, 'partition')})`
  const lines = [
    `Would copy ${plural(records, 'record')} from ${topic} to ${targetText}, ${target.keepsPartitions ? 'to the same partitions' : 'by key'}.`,
    ...(masking === undefined ? [] : formatMasking(masking)),
    ...(preview.partitioning === undefined ? [] : [preview.partitioning.note]),
    ...(preview.encodeAs === undefined ? [] : [encodingText(preview.encodeAs)]),
    ...schemas,
    ...warnings.map(warning => `Note: ${warning}`),
    ...rows.slice(0, previewRowsMax).map(formatPreviewRow),
  ]
  await io.write(`${given.json ? JSON.stringify({ ...preview, extent: undefined }) : lines.map(withoutControls).join('\n')}\n`)
}

function formatPreviewRow({ sourcePartition, line: offset, partition, key, value }: CopyPreview['rows'][number]): string {
  return `${sourcePartition}:${offset} -> ${partition ?? 'any'}  ${key?.text ?? 'null'}  ${value?.text ?? 'null'}`
}

export const chooseProgressIntervalMs = (io: CommandIo): number => (io.isTerminal ? 2_000 : 10_000)

/** Returns a function that takes each progress report of a copy. It prints each note once, and the progress at intervals. */
export function createCopyProgressPrinter(io: CommandIo): (progress: CopyProgress) => void {
  const printedNotes = new Set<string>()
  const printSafeValues = createSafeValuesPrinter(io)
  let elapsedAtLastPrintMs = 0
  return progress => {
    const { notes = [], records, scanned, recordsTotal, tookMs: elapsedMs, done, rest: resumePosition } = progress
    printSafeValues(progress)
    for (const note of notes) {
      if (!printedNotes.has(note)) io.printError(`Note: ${withoutControls(note)}`)
      printedNotes.add(note)
    }
    // The final report says either that the copy is done, or where to resume it.
    const isFinalReport = done || resumePosition !== undefined
    if (isFinalReport || elapsedMs - elapsedAtLastPrintMs < chooseProgressIntervalMs(io)) return
    elapsedAtLastPrintMs = elapsedMs
    const activity = progress.phase === 'checking' ? 'Checking the records' : `${plural(records, 'record')} copied`
    io.printError(`${activity}, at ${formatCount(scanned)} of ${formatCount(recordsTotal)} offsets`)
  }
}

/** The options that the command for hidden records replaces. */
const rangeOption = /^--?(?:from|until|offsets|newest|partition|filter|resume)(?:=.*)?$/s

/** Prints a command for each partition in which an open transaction has hidden records from the copy. */
export function printHiddenRecordCommands(
  { given, io, words }: CopyCommandContext,
  request: CopyRequest,
  { gaps }: Coverage,
): void {
  const gap = gaps.find(it => it.hidden !== undefined)
  if (gap?.hidden === undefined) return
  const { start, untilMs } = request
  const isReplacedValue = (index: number) => rangeOption.test(words[index - 1] ?? '') && !words[index - 1]?.includes('=')
  const keptWords = words.filter((word, index) => !rangeOption.test(word) && !isReplacedValue(index))
  // `--from` cannot be combined with `--offsets`.
  const conditions = [given.filter ?? [], start.kind === 'time' ? `timestamp >= ${start.timestampMs}` : []].flat()
  if (conditions.length > 0) keptWords.push('--filter', conditions.map(it => `(${it})`).join(' && '))
  if (untilMs !== null) keptWords.push('--until', new Date(untilMs).toISOString())
  const command = keptWords.map(word => shellText(word.replace(/(?<=:\/\/[^/:@]*:)[^/]*(?=@)/, 'PASSWORD'))).join(' ')
  io.printError(`Note: ${gap.message}. To copy what it holds back, run this after it has ended:`)
  for (const { partition, fromOffset, toOffset } of gap.hidden)
    io.printError(
      withoutControls(`  brokerbench copy ${command} --partition ${partition} --offsets ${fromOffset}..${toOffset - 1}`),
    )
}

export async function printCopyResult(
  { given, io }: CopyCommandContext,
  finalProgress: CopyProgress,
  request: CopyRequest,
): Promise<void> {
  const { topic, to } = request
  const { records, leftOut, expired, tookMs, masking, coverage } = finalProgress
  const lines = [
    `Copied ${plural(records, 'record')} from ${topic} to ${to.topic} in ${formatDuration(tookMs)}.`,
    ...(masking === undefined ? [] : formatMasking(masking)),
    ...leftOut.map(leftOutText),
    ...suggestKeepSafe(request.masking),
  ]
  await io.write(
    `${given.json ? JSON.stringify({ records, leftOut, expired, masking, coverage }) : lines.map(withoutControls).join('\n')}\n`,
  )
}
