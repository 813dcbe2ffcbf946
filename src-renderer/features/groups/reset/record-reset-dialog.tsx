import { useState } from 'react'
import { isShareGroup } from '../../../../src-main/shared/wording/member-name.ts'
import type { RecordDetail } from '../../../../src-main/contract/views/records.ts'
import type { TopicConsumer } from '../../../../src-main/contract/views/topics.ts'
import { type CallState, useCall } from '../../../bridge/use-call.ts'
import { useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import { type RecordReset, showRecordReset, useRecordReset } from '../../../common/records/record-reset.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { texts as groupTexts } from '../texts.ts'
import { findConsumerOffset, inferGroup, reviewRecordReset, targetOffset } from './record-reset.ts'
import { ResetSteps, useGroupDetail } from './reset-dialog.tsx'
import styles from './reset.module.css'
import { texts } from './texts.ts'
import { formatSeekPosition } from '../../../../src-main/shared/seek/seek-target.ts'

const recordTexts = texts.record
const previewCharsMax = 300

/** The dialog that resets one group's offset in one partition, either past a record (`skip`) or back to it, to replay it. */
export function RecordResetDialog() {
  const { request } = useRecordReset()
  return request && <OpenDialog key={JSON.stringify(request)} request={request} />
}

/**
 * Supplies the first step of the dialog, which shows the record and chooses the group. `ResetSteps` does the rest: it fetches a plan for
 * `input`, with one row for the partition, lets the user review that plan, and applies it.
 */
function OpenDialog({ request }: { readonly request: RecordReset }) {
  const { kind, connection, topic, partition, offset } = request
  // If the request names no group, the user chooses among the topic's consumer groups. Otherwise, null skips this call.
  const consumers = useCall('topics.consumers', request.group === undefined ? { connection, topic } : null)
  const { groups, incomplete: incompleteReason } = consumers.data ?? {}
  const [decoderChoices] = useDecoderChoices(connection, topic)
  const record = useCall('records.detail', { connection, topic, partition, offset, valueDecoder: decoderChoices.value })
  const markerCheck = useMarkerCheck(request)
  // `transaction` is set if the record's transaction is open or was aborted.
  const resetContext = { ...request, transaction: record.data?.transaction, followsMarker: markerCheck.followsMarker }
  const [group, setGroup] = useState(request.group)
  // Once everything has loaded, the likeliest group is preselected. It is stored, so that a later response cannot replace it.
  const isLoaded = groups !== undefined && incompleteReason === undefined && markerCheck.isDone
  const inferredGroup = group === undefined && isLoaded ? inferGroup(resetContext, groups) : undefined
  if (inferredGroup !== undefined) setGroup(inferredGroup)
  const groupDetail = useGroupDetail(connection, group)
  const target = { kind: 'offset', offset: targetOffset(request) } as const
  return (
    <ResetSteps
      title={recordTexts.title[kind](formatSeekPosition(request))}
      connection={connection}
      detail={groupDetail}
      input={group === undefined ? null : { connection, group, target, scope: [{ topic, partitions: [partition] }] }}
      labels={{
        apply: recordTexts.apply[kind],
        incomplete: groups?.length === 0 ? (incompleteReason ?? recordTexts.noGroups) : recordTexts.chooseGroup,
      }}
      review={plan => reviewRecordReset(resetContext, plan.rows[0])}
      onClose={() => showRecordReset(null)}
    >
      <div className={styles.choices}>
        <RecordPreview record={record} />
        <div className={styles.choice}>
          <span className={styles.choiceName}>{recordTexts.group}</span>
          {groups === undefined ? (
            group !== undefined && <b>{group || groupTexts.groups.emptyId}</b>
          ) : (
            <GroupSelect groups={groups} request={request} value={group} onChange={setGroup} />
          )}
          {consumers.failure !== undefined && <FailureText failure={consumers.failure} />}
        </div>
        {incompleteReason !== undefined && <p className="muted">{incompleteReason}</p>}
        {request.isSuspected === true && kind === 'skip' && <p className="muted">{recordTexts.suspected}</p>}
      </div>
    </ResetSteps>
  )
}

/**
 * Checks whether the record to skip directly follows a transaction marker. A consumer that is stuck at such a record may have
 * committed the marker's offset instead of the record's.
 */
function useMarkerCheck({ kind, connection, topic, partition, offset }: RecordReset) {
  const isNeeded = kind === 'skip' && offset > 0
  const { data: previousRecord, failure } = useCall(
    'records.detail',
    isNeeded ? { connection, topic, partition, offset: offset - 1 } : null,
  )
  return {
    // Transaction markers are control records.
    followsMarker: Boolean(previousRecord?.control),
    isDone: !isNeeded || previousRecord !== undefined || failure !== undefined,
  }
}

const formatValue = ({ value }: RecordDetail): string => (value === null ? 'null' : (value.text ?? value.failure ?? ''))

/** Shows the start of the value, so that the user can recognize the record. */
function RecordPreview({ record: { data, failure } }: { readonly record: CallState<RecordDetail> }) {
  const text = data && formatValue(data).slice(0, previewCharsMax)
  return (
    <div className={styles.choice}>
      <span className={styles.choiceName}>{recordTexts.value}</span>
      <span className={failure === undefined ? 'mono cut' : 'muted'} title={text}>
        {failure?.message ?? text}
      </span>
    </div>
  )
}

/** A group id may be empty, but an option's value may not. So each value has this prefix. */
const optionPrefix = ':'

function GroupSelect(props: {
  readonly groups: readonly TopicConsumer[]
  readonly request: RecordReset
  readonly value: string | undefined
  readonly onChange: (group: string) => void
}) {
  const { partition, offset } = props.request
  const options = props.groups.map(consumer => ({
    value: optionPrefix + consumer.group,
    label: consumer.group || groupTexts.groups.emptyId,
    hint: recordTexts.groupHint(findConsumerOffset(consumer, partition), offset, isShareGroup(consumer)),
  }))
  return (
    <Select
      label={recordTexts.group}
      placeholder={texts.reset.choose}
      value={props.value === undefined ? null : optionPrefix + props.value}
      options={options}
      disabled={options.length === 0}
      onChange={value => props.onChange(value.slice(optionPrefix.length))}
    />
  )
}
