import { writeFileSync } from 'node:fs'
import { FailureError } from '../../../contract/failure.ts'
import type { Masking } from '../../../contract/masking.ts'
import { formatCount, plural } from '../../../contract/text/numbers.ts'
import type { LeftOutRecords, MaskPreview, MaskProposal } from '../../../contract/views/masking.ts'
import type { MaskSource } from '../../../transfer/masking/open-masker.ts'
import { previewMasking, proposeMasking } from '../../../transfer/masking/preview-masking.ts'
import { openMaskSource } from '../../../transfer/slices/slice-mask.ts'
import { commandRegistry } from '../../connection/command-registry.ts'
import { row, widthOf } from '../../shell/columns.ts'
import { withoutControls } from '../../../contract/text/shell-text.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { text } from '../../shell/options.ts'
import { formatRulesFile, readMaskingOptions, maskOptions, proposedRules, readMaskingSecret } from './mask-options.ts'

const options = {
  topic: text('TOPIC', 'the topic to sample; can also be given without --topic'),
  registry: text('URL', 'address of a schema registry'),
  ...maskOptions,
  out: text('FILE', 'write the rules, or else the proposed ones, to this new file for --mask-file'),
}

type Context = CommandContext<typeof options>

export const mask = command({
  summary: 'Lists the fields of a topic and which look private. With rules, shows records before and after. Changes no record.',
  options,
  example: 'orders --out rules.json',
  async run(context) {
    const { given, rest, io } = context
    const [topic, ...others] = [...(given.topic === undefined ? [] : [given.topic]), ...rest]
    if (topic === undefined || others.length > 0) throw new UsageFailure('name one topic')
    const masking = readMaskingOptions(context)
    const registry = await commandRegistry(context, given.registry, given.connection)
    const source = await openMaskSource({ client: await context.connect(), registry }, io.signal)
    try {
      await (masking === undefined ? propose(context, source, topic) : preview(context, source, topic, masking))
    } catch (error) {
      if (!(error instanceof FailureError)) throw error
      throw new CommandFailure(error.failure.message, undefined, error.failure.hint === undefined ? [] : [error.failure.hint])
    }
  },
})

async function propose(context: Context, source: MaskSource, topic: string): Promise<void> {
  const proposal = await proposeMasking(source, { name: topic })
  await print(context, proposal, proposalLines(proposal))
  save(context, { rules: proposedRules(topic, proposal) })
}

async function preview(context: Context, source: MaskSource, topic: string, masking: Masking): Promise<void> {
  const shown = await previewMasking(source, { topic, masking, otherTopics: [], records: 3 }, () => readMaskingSecret(context.io))
  await print(context, shown, previewLines(shown))
  const rules = [...masking.rules, ...(masking.keep ?? [])]
  const missed = shown.unmatched.filter(field => rules.some(rule => rule.field === field && !rule.isOptional))
  if (missed.length > 0) throw new CommandFailure(`no sampled record has the field ${missed.join(', ')}`)
  save(context, masking)
}

const print = ({ given, io }: Context, result: unknown, lines: readonly string[]) =>
  io.write(`${given.json ? JSON.stringify(result) : lines.map(withoutControls).join('\n')}\n`)

function save({ given: { out }, io }: Context, masking: Masking): void {
  if (out === undefined) return
  const rules = masking.rules.length + (masking.keep?.length ?? 0)
  if (rules === 0 && !masking.anonymize && !masking.proposed)
    throw new CommandFailure(`no field looks private, so ${out} was not written`)
  try {
    writeFileSync(out, formatRulesFile(masking), { flag: 'wx' })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    throw new CommandFailure(code === 'EEXIST' ? `${out} already exists: choose another name` : `cannot write ${out}: ${code}`)
  }
  io.printError(`Wrote ${plural(rules, 'rule')} to ${out}.`)
}

function table(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map(it => it.map(withoutControls))
  const widths = (cells[0] ?? []).map(
    (_, column) =>
      1 +
      widthOf(
        cells.map(it => it[column] ?? ''),
        0,
      ),
  )
  return cells.map(it => row(it, widths).trimEnd())
}

const cut = (value: string): string => (value.length > 40 ? `${value.slice(0, 39)}…` : value)

const leftOutLines = (leftOut: readonly LeftOutRecords[], what: string): string[] =>
  leftOut.map(({ records, reason }) => `${formatCount(records)} ${what} because ${reason}.`)

function proposalLines({ records, fields, unread }: MaskProposal): string[] {
  const safe = fields.filter(it => it.safeBecause !== null)
  const rows = fields.map(({ field, examples, as, privateBecause }) => [
    field,
    cut(examples[0] ?? ''),
    ...(privateBecause === null ? ['', ''] : [as, privateBecause]),
  ])
  return [
    ...(rows.length === 0 ? [] : table([['FIELD', 'EXAMPLE', 'KIND', 'LOOKS PRIVATE BECAUSE'], ...rows])),
    `Sampled the newest ${plural(records, 'record')}.`,
    ...(safe.length === 0 ? [] : [`With --anonymize, these look safe to keep: ${safe.map(it => it.field).join(', ')}.`]),
    ...leftOutLines(unread, 'could not be read'),
  ]
}

function previewLines({ records, sampled, leftOut, warnings, looksPrivate }: MaskPreview): string[] {
  const rows = records.flatMap(({ partition, offset, fields }) =>
    fields.map(({ field, before, after }, at) => [
      at === 0 ? `${partition}:${offset}` : '',
      field,
      cut(before),
      after === null ? '(stays)' : cut(after),
    ]),
  )
  return [
    ...(rows.length === 0 ? [] : table([['RECORD', 'FIELD', 'BEFORE', 'AFTER'], ...rows])),
    `Sampled the newest ${plural(sampled, 'record')}.`,
    ...leftOutLines(leftOut, 'would be left out'),
    ...looksPrivate.map(it => `${it.field} would be kept, but looks private because ${it.reason}.`),
    ...warnings,
  ]
}
