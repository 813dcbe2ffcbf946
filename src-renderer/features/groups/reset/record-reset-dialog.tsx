import { useState } from 'react'
import { isShareGroup } from '../../../../src-main/shared/wording/member-name.ts'
import type { RecordDetail } from '../../../../src-main/contract/views/records.ts'
import type { TopicConsumer } from '../../../../src-main/contract/views/topics.ts'
import { type CallState, useCall } from '../../../bridge/use-call.ts'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import { type RecordReset, showRecordReset, useRecordReset } from '../../../common/records/record-reset.tsx'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { texts as groupTexts } from '../texts.ts'
import { findCommitted, inferGroup, reviewRecordReset, targetOffset } from './record-reset.ts'
import { ResetSteps, useGroupDetail } from './reset-dialog.tsx'
import styles from './reset.module.css'
import { texts } from './texts.ts'

const words = texts.record
const previewCharsMax = 300

/** Skips a record, or replays from it, for one group and in one partition. */
export function RecordResetDialog() {
  const { request } = useRecordReset()
  return request && <OpenDialog key={JSON.stringify(request)} request={request} />
}

function OpenDialog({ request }: { readonly request: RecordReset }) {
  const { kind, connection, topic, partition, offset } = request
  const consumers = useCall('topics.consumers', request.group === undefined ? { connection, topic } : null)
  const { groups, incomplete } = consumers.data ?? {}
  const [choices] = useDecoderChoices(connection, topic)
  const record = useCall('records.detail', { connection, topic, partition, offset, valueDecoder: choices.value })
  // Skipping needs to know whether the previous offset is a transaction marker.
  const needsPrevious = kind === 'skip' && offset > 0
  const previous = useCall('records.detail', needsPrevious ? { connection, topic, partition, offset: offset - 1 } : null)
  const isReady = !needsPrevious || previous.data !== undefined || previous.failure !== undefined
  const move = { ...request, transaction: record.data?.transaction, followsMarker: Boolean(previous.data?.control) }
  const [group, setGroup] = useState(request.group)
  // The inferred group is stored, so that a later response cannot replace it.
  const canInfer = group === undefined && groups !== undefined && incomplete === undefined && isReady
  const inferred = canInfer ? inferGroup(move, groups) : undefined
  if (inferred !== undefined) setGroup(inferred)
  const detail = useGroupDetail(connection, group)
  const target = { kind: 'offset', offset: targetOffset(request) } as const
  return (
    <ResetSteps
      title={words.title[kind](partitionName(request), offset)}
      connection={connection}
      detail={detail}
      input={group === undefined ? null : { connection, group, target, scope: [{ topic, partitions: [partition] }] }}
      labels={{
        apply: words.apply[kind],
        again: words.back,
        incomplete: groups?.length === 0 ? (incomplete ?? words.noGroups) : words.chooseGroup,
      }}
      review={plan => reviewRecordReset(move, plan.rows[0])}
      onClose={() => showRecordReset(null)}
    >
      <div className={styles.choices}>
        <RecordPreview record={record} />
        <div className={styles.choice}>
          <span className={styles.choiceName}>{words.group}</span>
          {groups === undefined ? (
            group !== undefined && <b>{group || groupTexts.groups.emptyId}</b>
          ) : (
            <GroupSelect groups={groups} request={request} value={group} onChange={setGroup} />
          )}
          {consumers.failure !== undefined && <FailureText failure={consumers.failure} />}
        </div>
        {incomplete !== undefined && <p className="muted">{incomplete}</p>}
        {request.isSuspected === true && kind === 'skip' && <p className="muted">{words.suspected}</p>}
      </div>
    </ResetSteps>
  )
}

const formatValue = ({ value }: RecordDetail): string => (value === null ? 'null' : (value.text ?? value.failure ?? ''))

/** Shows the start of the value, so that the user can recognize the record. */
function RecordPreview({ record: { data, failure } }: { readonly record: CallState<RecordDetail> }) {
  const text = data && formatValue(data).slice(0, previewCharsMax)
  return (
    <div className={styles.choice}>
      <span className={styles.choiceName}>{words.value}</span>
      <span className={failure === undefined ? 'mono cut' : 'muted'} title={text}>
        {failure?.message ?? text}
      </span>
    </div>
  )
}

function GroupSelect(props: {
  readonly groups: readonly TopicConsumer[]
  readonly request: RecordReset
  readonly value: string | undefined
  readonly onChange: (group: string) => void
}) {
  const { partition, offset } = props.request
  // A group id may be empty, which an option's value may not, so the values have a prefix.
  const options = props.groups.map(consumer => ({
    value: `:${consumer.group}`,
    label: consumer.group || groupTexts.groups.emptyId,
    hint: words.groupHint(findCommitted(consumer, partition), offset, isShareGroup(consumer)),
  }))
  return (
    <Select
      label={words.group}
      placeholder={texts.reset.choose}
      value={props.value === undefined ? null : `:${props.value}`}
      options={options}
      disabled={options.length === 0}
      onChange={value => props.onChange(value.slice(1))}
    />
  )
}
