// Shows one record batch of a log segment: its header as a hex dump, the list of its records, and the bytes of the selected record.
import * as z from 'zod/mini'
import type { BatchDetail, BytesField } from '../../../../src-main/contract/views/storage.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { crcText } from '../../../common/records/bytes-text.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { Section } from '../../../widgets/layout/layout.tsx'
import { Status } from '../../../widgets/display/marks.tsx'
import { Loaded } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { useLastDefined } from '../../../widgets/use-debounced.ts'
import { savedField, useTabState } from '../../../tab-state/tab-state.ts'
import { formatHeaderField, formatCompressionRatio } from './batch-format.ts'
import { batchTexts } from './batch-texts.ts'
import { BytesView, countBytes } from './bytes-view.tsx'
import { headerMeanings, recordMeanings } from './field-meanings.ts'
import type { Replica } from '../use-batches.ts'
import styles from '../storage.module.css'
import { BatchRecordList, batchRecordsPerPage } from './batch-record-list.tsx'
import { toInspectorRoute } from '../../../navigation/record-route.ts'

const pagingField = savedField('storage.batchPage', z.object({ selection: z.string(), page: z.int() }), {
  selection: '',
  page: 0,
})

const words = batchTexts.batch

interface BatchPanelProps {
  readonly replica: Replica
  /** The segment's base offset. */
  readonly segment: number
  /** The batch's byte position in the segment. */
  readonly position: number
  /** The index of the selected record within the batch. */
  readonly record: number | null
  readonly onRecord: (record: number) => void
}

export function BatchPanel({ replica, segment, position, record, onRecord }: BatchPanelProps) {
  const pageOfSelectedRecord = Math.floor((record ?? 0) / batchRecordsPerPage)
  // The page that the user has chosen only applies to the selection for which it was chosen.
  const [paging, setPaging] = useTabState(pagingField)
  const selection = JSON.stringify([replica.partition, segment, position, record])
  const page = paging.selection === selection ? paging.page : pageOfSelectedRecord
  const response = useCall('storage.batch', { ...replica, segment, position, fromRecord: page * batchRecordsPerPage })
  // The previous batch or page stays on screen while the next one is loading.
  const state = { ...response, data: useLastDefined(response.data) }
  const setPage = (next: number) => setPaging({ selection, page: next })
  return (
    <Section title={words.title(position)} aside={state.data && <BatchSummary batch={state.data} />}>
      <Loaded state={state} lines={12}>
        {batch => (
          <>
            <Header batch={batch} />
            <BatchRecordList batch={batch} page={page} record={record} onRecord={onRecord} onPage={setPage} />
            {record !== null && (
              <RecordBytes key={record} replica={replica} segment={segment} position={position} record={record} />
            )}
          </>
        )}
      </Loaded>
    </Section>
  )
}

const CrcState = ({ crc: { stored, computed } }: Pick<BatchDetail, 'crc'>) =>
  stored === computed ? (
    <Status tone="good">{words.crcRight(crcText(stored))}</Status>
  ) : (
    <Status tone="bad">{words.crcWrong(crcText(stored), crcText(computed))}</Status>
  )

function BatchSummary({ batch }: { readonly batch: BatchDetail }) {
  // As in Kafka's batch format, -1 means that there is no producer id or sequence.
  const readField = (name: string) => batch.fields.find(field => field.name === name)?.value ?? -1
  const producerId = readField('producerId')
  const firstSequence = readField('baseSequence')
  return (
    <p className={styles.facts}>
      <span>{plural(batch.recordCount, 'record')}</span>
      <span>{formatBytes(batch.sizeBytes)}</span>
      <span>{formatCompressionRatio(batch, countBytes(batch.header))}</span>
      <span>{producerId < 0 ? words.noProducer : words.producer(producerId, readField('producerEpoch'))}</span>
      {firstSequence >= 0 && <span>{words.sequences(firstSequence, batch.lastSequence)}</span>}
      <CrcState crc={batch.crc} />
    </p>
  )
}

/** Shows the hex dump of the batch header, with an explanation of each field. */
function Header({ batch }: { readonly batch: BatchDetail }) {
  const timeZone = useTimeZone()
  return (
    <BytesView
      name={batchTexts.bytes.header}
      hex={batch.header}
      fields={batch.fields}
      firstAddress={batch.position}
      meanings={headerMeanings}
      formatValue={field => formatHeaderField(batch, field, ms => formatTime(ms, timeZone))}
    />
  )
}

interface RecordBytesProps {
  readonly replica: Replica
  readonly segment: number
  readonly position: number
  readonly record: number
}

/** Shows the hex dump of a record. A large record arrives truncated. */
function RecordBytes({ replica, segment, position, record }: RecordBytesProps) {
  const state = useCall('storage.record', { ...replica, segment, position, record })
  const { connection, topic, partition } = replica
  const openMessage = (offset: number) => openPage(toInspectorRoute(connection, { topic, partition, offset }))
  return (
    <Loaded state={state} lines={4}>
      {({ offset, sizeBytes, bytes, fields }) => (
        <>
          <div className={styles.pager}>
            <h3>{words.recordTitle(offset)}</h3>
            {countBytes(bytes) < sizeBytes && words.cut(countBytes(bytes), sizeBytes)}
            <Button onClick={() => openMessage(offset)}>{words.openMessage}</Button>
          </div>
          <BytesView
            name={batchTexts.bytes.record}
            hex={bytes}
            fields={fields}
            firstAddress={0}
            formatValue={formatRecordField}
            meanings={recordMeanings}
            hasText
          />
        </>
      )}
    </Loaded>
  )
}

/** A field that is not a number, such as the key, has no `value`. It is described by its length. */
const formatRecordField = ({ value, length }: BytesField): string =>
  value === null ? batchTexts.bytes.text(length) : formatCount(value)
