import type { ParsedOf } from '../../contract/contract.ts'
import type { BrowseItem } from '../../contract/views/browse.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { describeSchemas } from '../messages/record-schemas.ts'
import { browseRecords, type BrowseRequest, createDecodeFailureCounter, toRecordView } from './browse-records.ts'

/** Serves `records.browse`. */
export async function emitPrintedRecords(
  { topic, partitions, start, untilMs, filter, count, keeps, charactersMax, plan }: ParsedOf<'records.browse'>,
  source: Omit<BrowseRequest, 'selection'> & { readonly decoding: Decoding },
  emit: (item: BrowseItem) => void,
): Promise<void> {
  const { client, decoding, signal } = source
  await client.refresh([topic], { signal })
  const truncate = (text: string | null) =>
    text === null || text.length <= charactersMax
      ? text
      : `${text.slice(0, charactersMax)}… (${text.length - charactersMax} more characters)`
  const decodeFailures = createDecodeFailureCounter()
  const selection = { topic, partitions, start, untilMs, filter, plan, newest: keeps === 'newest' ? count : null }
  let emitted = 0
  const outcome = await browseRecords({ ...source, selection }, records => {
    for (const found of records.slice(0, count - emitted)) {
      const view = toRecordView(found, decoding, decodeFailures.add)
      const headers = view.headers.map(([name, value]) => [name, truncate(value)] as const)
      const schemas = describeSchemas(found.record, decoding.identifySchema)
      emit({ kind: 'record', record: { ...view, key: truncate(view.key), value: truncate(view.value), headers, ...schemas } })
      emitted += 1
    }
    return emitted < count
  })
  signal.throwIfAborted()
  emit({ kind: 'done', ...outcome, notes: [...outcome.notes, ...decodeFailures.notes()], formatHints: decoding.hints() })
}
