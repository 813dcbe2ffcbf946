import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { anonymizeExcept, type Treatment } from '../../../common/masking/anonymize.ts'
import type { ReadContext } from '../reading/read-context.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import { isWholeTopic } from '../scan/scan-range.ts'
import { texts } from './texts.ts'

const words = texts.copy

/** The state of the message list when the user starts a copy. */
export interface CopyOrigin {
  readonly context: ReadContext
  /** The search whose hits are shown. */
  readonly scanFilter: ScanFilter | null
  /** The selected rows, or else the row whose context menu was opened. */
  readonly selected?: readonly { readonly partition: number; readonly offset: number }[]
}

/** Numbers stay text until they are parsed. */
export interface CopyForm {
  /** Which records to copy: the selected rows, the search's matches, the table's range, typed offsets or the whole topic. */
  readonly part: 'selected' | 'scan' | 'view' | 'offsets' | 'all'
  readonly partition: string
  readonly firstOffset: string
  readonly lastOffset: string
  /** Undefined if all connections are read-only. */
  readonly connection: string | undefined
  readonly topic: string
  readonly keepPartition: boolean
  readonly keepTimestamp: boolean
  readonly withSchemas: boolean
  /** Whether to skip the records that the target rejects. */
  readonly skipsRefused: boolean
  readonly encode?: boolean
  /** Records per second. Empty for no limit. */
  readonly rate: string
  readonly isMasked: boolean
  readonly keepSafe: boolean
  readonly treatment: Treatment
  /** The fields that are not masked. */
  readonly keptFields: readonly string[]
  /** The JSON field names that the user has confirmed to be names rather than data, if any. */
  readonly confirmedNames?: readonly string[]
}

/** Returns which records the list shows: the matches of a search, a range, or the whole topic. */
export function findShownPart({ context, scanFilter }: CopyOrigin): 'scan' | 'view' | 'all' {
  if (scanFilter !== null) return 'scan'
  return isWholeTopic(context) ? 'all' : 'view'
}

export function initialCopyForm(origin: CopyOrigin, writableConnections: readonly string[]): CopyForm {
  const { context, selected = [] } = origin
  const [firstSelectedRow] = selected
  const connection = writableConnections.includes(context.connection) ? context.connection : writableConnections[0]
  return {
    part: firstSelectedRow === undefined ? findShownPart(origin) : 'selected',
    partition: String(firstSelectedRow?.partition ?? ''),
    firstOffset: String(firstSelectedRow?.offset ?? ''),
    lastOffset: '',
    connection,
    topic: connection === context.connection ? '' : context.topic,
    keepPartition: true,
    keepTimestamp: true,
    withSchemas: true,
    skipsRefused: false,
    rate: '',
    isMasked: true,
    keepSafe: false,
    treatment: { times: 'keep', unmaskable: 'skip' },
    keptFields: [],
  }
}

export const buildCopyMasking = (topic: string, { keptFields, confirmedNames, keepSafe, treatment }: CopyForm) => ({
  ...anonymizeExcept([[topic, keptFields]], confirmedNames === undefined ? [] : [[topic, confirmedNames]], keepSafe),
  ...treatment,
})

const validTopicName = /^[\w.-]{1,249}$/

type CopyRequest = InputOf<'transfer.previewCopy'>

/**
 * Returns the preview request, or a message that says what is missing from the form. The request allows a missing target topic to
 * be created, and the dialog tells the user when that will happen.
 */
export function buildCopyRequest(origin: CopyOrigin, form: CopyForm): CopyRequest | string {
  const { connection, topic, keyDecoder, valueDecoder } = origin.context
  const { keepPartition, keepTimestamp, withSchemas, skipsRefused } = form
  if (form.connection === undefined) return words.noConnection
  const to = { connection: form.connection, topic: form.topic.trim() }
  if (to.topic === '') return words.noTopic
  if (!validTopicName.test(to.topic)) return words.badTopic
  const records = selectRecords(origin, form)
  if (typeof records === 'string') return records
  const choices = {
    keepPartition,
    keepTimestamp,
    withSchemas,
    skipsRefused,
    createsTopic: true,
    ...(form.encode && { encode: true }),
  }
  const masking = form.isMasked && { masking: buildCopyMasking(topic, form) }
  return { connection, topic, keyDecoder, valueDecoder, to, ...records, ...choices, ...masking }
}

function selectRecords({ context, scanFilter, selected = [] }: CopyOrigin, form: CopyForm): Partial<CopyRequest> | string {
  const { partitions, start, untilMs } = context
  switch (form.part) {
    case 'all':
      return {}
    case 'selected':
      return { ranges: selected.map(({ partition, offset }) => ({ partition, fromOffset: offset, toOffset: offset + 1 })) }
    case 'scan':
    case 'view':
      return { partitions: partitions && [...partitions], start, untilMs, filter: form.part === 'scan' ? scanFilter : null }
    case 'offsets':
      return parseOffsetRange(form)
  }
}

function parseOffsetRange(form: CopyForm): Partial<CopyRequest> | string {
  const filledInTexts = [form.partition, form.firstOffset, form.lastOffset].filter(text => text.trim() !== '')
  const invalidNumber = filledInTexts.map(parseWholeNumber).find(({ value }) => value === undefined)
  if (invalidNumber !== undefined) return invalidNumber.ambiguity ?? words.badOffsets
  const partition = parseWholeNumber(form.partition).value ?? null
  const firstOffset = parseWholeNumber(form.firstOffset).value ?? null
  const lastOffset = parseWholeNumber(form.lastOffset).value ?? null
  if (firstOffset !== null && lastOffset !== null && lastOffset < firstOffset) return words.lastBeforeFirst
  return {
    partitions: partition === null ? null : [partition],
    start: firstOffset === null ? { kind: 'oldest' } : { kind: 'offset', offset: firstOffset },
    untilOffset: lastOffset === null ? null : lastOffset + 1,
  }
}
