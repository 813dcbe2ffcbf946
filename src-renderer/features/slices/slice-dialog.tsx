import { useMemo, useState } from 'react'
import type { SlicePreview } from '../../../src-main/contract/views/slices.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopics } from '../../bridge/use-topics.ts'
import { connectionColour, useConnection, useConnections } from '../../common/cluster/connections.ts'
import { addSliceSource } from '../../navigation/page-actions.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { CopyableCode } from '../../widgets/display/code-block.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useLast, useDebounced } from '../../widgets/use-debounced.ts'
import { FileFields, Line, LocalNames, Tags } from './form-fields.tsx'
import { MaskingSection } from './masking-section.tsx'
import { sliceCommand } from './slice-command.ts'
import { localNames, buildSliceRequest, type SliceForm, type SliceSpan, spanFields, parseSpan } from './slice-form.ts'
import { startSlice, useBusyReason, targetSide, useLocalConnection } from './slice-run.ts'
import { texts } from './texts.ts'
import { QueryBox } from '../../common/query-box/query-box.tsx'

/**
 * The dialog for taking a slice, which copies part of a cluster into the local cluster or into a bundle file. The "span" selects
 * each topic's records, for example by time or by key. The "plan" is a preview of the slice, with its estimated size and the
 * groups it can include.
 */

const sliceTexts = texts.slice
const debounceMs = 300
const byteRateLimits = [100_000, 1_000_000, 10_000_000, 100_000_000]

interface SliceDialogProps {
  /** The connection whose page shows the progress. */
  readonly page: string
  readonly start: SliceForm
  readonly onClose: () => void
}

/** Configures a slice, and previews its content before anything is copied. */
export function SliceDialog({ page, start: initialForm, onClose }: SliceDialogProps) {
  const [form, setForm] = useState(initialForm)
  const change = (changed: Partial<SliceForm>) => setForm(previous => ({ ...previous, ...changed }))
  const sourceConnection = useConnection(form.connection)
  const localConnection = useLocalConnection()
  const source = {
    name: sourceConnection?.name ?? '',
    note: texts.run.readOnly,
    colour: sourceConnection && connectionColour(sourceConnection),
  }
  const { span, debouncedSpan, plan, lastPlan, timeOptions } = usePlan(form)
  // A topic whose name is already taken in the local cluster needs another name.
  const takenNames = lastPlan?.takenNames.filter(topic => form.topics.includes(topic)) ?? []
  const localTopicNames = localNames(takenNames, form.names, source.name)
  const request = buildSliceRequest(form, span, localTopicNames, timeOptions)
  const planProblem = plan.data === undefined ? texts.problems.unplanned : undefined
  const problem = 'problem' in request ? request.problem : planProblem
  const disabledReason = useBusyReason() ?? problem
  const bundlePath = form.target === 'bundle' ? form.file.path : null
  const submit = () => {
    if ('problem' in request) return
    startSlice({ page, source, file: bundlePath, names: localTopicNames, form }, signal =>
      bridge.stream('slices.take', request, signal),
    )
    onClose()
  }
  return (
    <FormDialog
      title={sliceTexts.title}
      isOpen
      widthPx={860}
      onClose={onClose}
      onSubmit={submit}
      failure={plan.failure}
      note={<span className="muted">{disabledReason ?? sizeText(plan.data, form)}</span>}
      action={sliceTexts.action}
      disabledReason={disabledReason}
    >
      <Source
        form={form}
        onChange={change}
        onAddConnection={() => {
          onClose()
          addSliceSource()
        }}
      />
      <SpanLine form={form} onChange={change} />
      <QueryLine form={form} onChange={change} />
      {lastPlan !== undefined && <Groups form={form} onChange={change} plan={lastPlan} />}
      <Target form={form} onChange={change} names={localTopicNames} hasLocal={localConnection !== undefined} />
      <MaskingSection
        form={form}
        onChange={change}
        span={debouncedSpan}
        source={source}
        targetOf={topic => targetSide({ file: bundlePath, names: localTopicNames }, localConnection, topic)}
      />
      <PlanNotes plan={plan.data} />
      {sourceConnection !== undefined && !('problem' in request) && (
        <Line name={sliceTexts.command}>
          <CopyableCode label={sliceTexts.command} text={sliceCommand(request, sourceConnection)} />
        </Line>
      )}
    </FormDialog>
  )
}

/** Previews the slice. `lastPlan` is the latest preview, which is retained while a new one is loading. */
function usePlan(form: SliceForm) {
  const timeZone = useTimeZone()
  // A time such as `-15m` keeps its meaning while the dialog is open.
  const [nowMs] = useState(Date.now)
  const timeOptions = { timeZone, nowMs }
  const span = parseSpan(form, timeOptions)
  const input =
    'problem' in span || form.topics.length === 0 ? null : { connection: form.connection, topics: [...form.topics], span }
  const debouncedInput = useDebounced(input, debounceMs)
  const plan = useCall('slices.preview', debouncedInput)
  const lastPlan = useLast(plan.data)
  return {
    span,
    timeOptions,
    debouncedSpan: debouncedInput?.span ?? null,
    plan,
    lastPlan: form.topics.length === 0 ? undefined : lastPlan,
  }
}

const PlanNotes = ({ plan }: { readonly plan: SlicePreview | undefined }) =>
  plan?.notes.map(note => (
    <p key={note} className="warn">
      {note}
    </p>
  ))

function sizeText(plan: SlicePreview | undefined, form: SliceForm): string {
  const topics = plan?.topics ?? []
  const isSizeKnown = topics.every(topic => topic.bytesAbout !== null)
  const bytes = isSizeKnown ? topics.reduce((sum, topic) => sum + (topic.bytesAbout ?? 0), 0) : null
  const records = topics.reduce((sum, it) => sum + it.recordsAbout, 0)
  const isFiltered = form.span === 'key' || form.query.text.trim() !== ''
  return sliceTexts.about(records, bytes, isFiltered)
}

interface PartProps {
  readonly form: SliceForm
  readonly onChange: (changed: Partial<SliceForm>) => void
}

function Source({ form, onChange, onAddConnection }: PartProps & { readonly onAddConnection: () => void }) {
  const connections = useConnections(state => state.connections)
  const topicList = useTopics(form.connection)
  const topicOptions = useMemo(
    () => topicList?.topics.filter(it => !it.internal).map(({ name }) => ({ value: name, label: name })) ?? [],
    [topicList],
  )
  const rateOptions = [
    { value: 'none', label: sliceTexts.noLimit },
    ...byteRateLimits.map(it => ({ value: String(it), label: sliceTexts.perSecond(it) })),
  ]
  return (
    <>
      <Line name={sliceTexts.source}>
        <Select
          label={sliceTexts.sourceLabel}
          value={form.connection}
          options={connections.map(({ id, name }) => ({ value: id, label: name }))}
          onChange={connection =>
            onChange({ connection, topics: [], groups: [], keptFields: new Map(), confirmedNames: new Map() })
          }
        />
        <Button onClick={onAddConnection}>{sliceTexts.addConnection}</Button>
        <span className="muted">{sliceTexts.rate}</span>
        <Select
          label={sliceTexts.rate}
          value={String(form.bytesPerSecond ?? 'none')}
          options={rateOptions}
          onChange={rate => onChange({ bytesPerSecond: rate === 'none' ? null : Number(rate) })}
        />
      </Line>
      <Line name={sliceTexts.topics}>
        <Tags chosen={form.topics} options={topicOptions} add={sliceTexts.addTopic} onChange={topics => onChange({ topics })} />
        {topicList?.failure ? (
          <FailureText failure={topicList.failure} />
        ) : (
          topicOptions.length === 0 && (
            <span className="muted">{topicList === undefined ? sliceTexts.loadingTopics : sliceTexts.noTopics}</span>
          )
        )}
      </Line>
    </>
  )
}

const SpanLine = ({ form, onChange }: PartProps) => (
  <Line name={sliceTexts.span}>
    <Segmented
      label={sliceTexts.span}
      value={form.span}
      options={(Object.keys(spanFields) as SliceSpan['kind'][]).map(value => ({ value, label: sliceTexts.spans[value] }))}
      onChange={span => onChange({ span })}
    />
    {spanFields[form.span].map(field => (
      <TextField
        key={field}
        label={sliceTexts.fields[field]}
        hideLabel
        placeholder={sliceTexts.examples[field]}
        value={form.typed[field]}
        onChange={text => onChange({ typed: { ...form.typed, [field]: text } })}
      />
    ))}
    <span className="muted">{sliceTexts.spanHints[form.span]}</span>
  </Line>
)

const QueryLine = ({ form: { connection, topics, query }, onChange }: PartProps) => (
  <Line name={sliceTexts.query}>
    <QueryBox
      label={sliceTexts.query}
      placeholder={sliceTexts.queryPlaceholder}
      value={query}
      onChange={changed => onChange({ query: changed })}
      source={topics[0] === undefined ? undefined : { connection, topic: topics[0] }}
    />
  </Line>
)

const Groups = ({ form, onChange, plan }: PartProps & { readonly plan: SlicePreview }) => (
  <Line name={sliceTexts.groups}>
    <Tags
      chosen={form.groups}
      options={plan.groups.map(({ name }) => ({ value: name, label: name }))}
      add={sliceTexts.addGroup}
      onChange={groups => onChange({ groups })}
    />
    {plan.groups.length === 0 && <span className="muted">{sliceTexts.noGroups}</span>}
  </Line>
)

function Target({
  form,
  onChange,
  names,
  hasLocal,
}: PartProps & { readonly names: Record<string, string>; readonly hasLocal: boolean }) {
  const options = (['local', 'bundle'] as const)
    .filter(it => hasLocal || it !== 'local')
    .map(value => ({ value, label: sliceTexts.targets[value] }))
  return (
    <Line name={sliceTexts.target}>
      <Segmented label={sliceTexts.target} value={form.target} options={options} onChange={target => onChange({ target })} />
      {form.target === 'bundle' ? (
        <FileFields file={form.file} onChange={file => onChange({ file })} />
      ) : (
        <LocalNames names={names} onChange={(topic, name) => onChange({ names: new Map(form.names).set(topic, name) })} />
      )}
    </Line>
  )
}
