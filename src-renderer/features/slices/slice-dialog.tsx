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

const words = texts.slice
const debounceMs = 300
const rates = [100_000, 1_000_000, 10_000_000, 100_000_000]

interface SliceDialogProps {
  /** The connection whose page shows the progress. */
  readonly page: string
  readonly start: SliceForm
  readonly onClose: () => void
}

/** Configures a slice, and previews its content before anything is copied. */
export function SliceDialog({ page, start, onClose }: SliceDialogProps) {
  const [form, setForm] = useState(start)
  const change = (changed: Partial<SliceForm>) => setForm(now => ({ ...now, ...changed }))
  const from = useConnection(form.connection)
  const local = useLocalConnection()
  const source = { name: from?.name ?? '', note: texts.run.readOnly, colour: from && connectionColour(from) }
  const { span, settledSpan, plan, known, timeOptions } = usePlan(form)
  const takenNames = known?.takenNames.filter(topic => form.topics.includes(topic)) ?? []
  const names = localNames(takenNames, form.names, source.name)
  const request = buildSliceRequest(form, span, names, timeOptions)
  const planProblem = plan.data === undefined ? texts.problems.unplanned : undefined
  const problem = 'problem' in request ? request.problem : planProblem
  const reason = useBusyReason() ?? problem
  const file = form.target === 'bundle' ? form.file.path : null
  const submit = () => {
    if ('problem' in request) return
    startSlice({ page, source, file, names, form }, signal => bridge.stream('slices.take', request, signal))
    onClose()
  }
  return (
    <FormDialog
      title={words.title}
      isOpen
      widthPx={860}
      onClose={onClose}
      onSubmit={submit}
      failure={plan.failure}
      note={<span className="muted">{reason ?? sizeText(plan.data, form)}</span>}
      action={words.action}
      disabledReason={reason}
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
      {known !== undefined && <Groups form={form} onChange={change} plan={known} />}
      <Target form={form} onChange={change} names={names} hasLocal={local !== undefined} />
      <MaskingSection
        form={form}
        onChange={change}
        span={settledSpan}
        source={source}
        targetOf={topic => targetSide({ file, names }, local, topic)}
      />
      <PlanNotes plan={plan.data} />
      {from !== undefined && !('problem' in request) && (
        <Line name={words.command}>
          <CopyableCode label={words.command} text={sliceCommand(request, from)} />
        </Line>
      )}
    </FormDialog>
  )
}

/** Previews the slice. `known` is the latest preview, which is retained while a new one is loading. */
function usePlan(form: SliceForm) {
  const timeZone = useTimeZone()
  // A time such as `-15m` keeps its meaning while the dialog is open.
  const [nowMs] = useState(Date.now)
  const timeOptions = { timeZone, nowMs }
  const span = parseSpan(form, timeOptions)
  const input =
    'problem' in span || form.topics.length === 0 ? null : { connection: form.connection, topics: [...form.topics], span }
  const settled = useDebounced(input, debounceMs)
  const plan = useCall('slices.preview', settled)
  const known = useLast(plan.data)
  return { span, timeOptions, settledSpan: settled?.span ?? null, plan, known: form.topics.length === 0 ? undefined : known }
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
  return words.about(records, bytes, form.span === 'key' || form.query.text.trim() !== '')
}

interface PartProps {
  readonly form: SliceForm
  readonly onChange: (changed: Partial<SliceForm>) => void
}

function Source({ form, onChange, onAddConnection }: PartProps & { readonly onAddConnection: () => void }) {
  const connections = useConnections(state => state.connections)
  const list = useTopics(form.connection)
  const options = useMemo(
    () => list?.topics.filter(it => !it.internal).map(({ name }) => ({ value: name, label: name })) ?? [],
    [list],
  )
  const limits = [
    { value: 'none', label: words.noLimit },
    ...rates.map(it => ({ value: String(it), label: words.perSecond(it) })),
  ]
  return (
    <>
      <Line name={words.source}>
        <Select
          label={words.sourceLabel}
          value={form.connection}
          options={connections.map(({ id, name }) => ({ value: id, label: name }))}
          onChange={connection =>
            onChange({ connection, topics: [], groups: [], keptFields: new Map(), confirmedNames: new Map() })
          }
        />
        <Button onClick={onAddConnection}>{words.addConnection}</Button>
        <span className="muted">{words.rate}</span>
        <Select
          label={words.rate}
          value={String(form.bytesPerSecond ?? 'none')}
          options={limits}
          onChange={rate => onChange({ bytesPerSecond: rate === 'none' ? null : Number(rate) })}
        />
      </Line>
      <Line name={words.topics}>
        <Tags chosen={form.topics} options={options} add={words.addTopic} onChange={topics => onChange({ topics })} />
        {list?.failure ? (
          <FailureText failure={list.failure} />
        ) : (
          options.length === 0 && <span className="muted">{list === undefined ? words.loadingTopics : words.noTopics}</span>
        )}
      </Line>
    </>
  )
}

const SpanLine = ({ form, onChange }: PartProps) => (
  <Line name={words.span}>
    <Segmented
      label={words.span}
      value={form.span}
      options={(Object.keys(spanFields) as SliceSpan['kind'][]).map(value => ({ value, label: words.spans[value] }))}
      onChange={span => onChange({ span })}
    />
    {spanFields[form.span].map(field => (
      <TextField
        key={field}
        label={words.fields[field]}
        hideLabel
        placeholder={words.examples[field]}
        value={form.typed[field]}
        onChange={text => onChange({ typed: { ...form.typed, [field]: text } })}
      />
    ))}
    <span className="muted">{words.spanHints[form.span]}</span>
  </Line>
)

const QueryLine = ({ form: { connection, topics, query }, onChange }: PartProps) => (
  <Line name={words.query}>
    <QueryBox
      label={words.query}
      placeholder={words.queryPlaceholder}
      value={query}
      onChange={changed => onChange({ query: changed })}
      source={topics[0] === undefined ? undefined : { connection, topic: topics[0] }}
    />
  </Line>
)

const Groups = ({ form, onChange, plan }: PartProps & { readonly plan: SlicePreview }) => (
  <Line name={words.groups}>
    <Tags
      chosen={form.groups}
      options={plan.groups.map(({ name }) => ({ value: name, label: name }))}
      add={words.addGroup}
      onChange={groups => onChange({ groups })}
    />
    {plan.groups.length === 0 && <span className="muted">{words.noGroups}</span>}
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
    .map(value => ({ value, label: words.targets[value] }))
  return (
    <Line name={words.target}>
      <Segmented label={words.target} value={form.target} options={options} onChange={target => onChange({ target })} />
      {form.target === 'bundle' ? (
        <FileFields file={form.file} onChange={file => onChange({ file })} />
      ) : (
        <LocalNames names={names} onChange={(topic, name) => onChange({ names: new Map(form.names).set(topic, name) })} />
      )}
    </Line>
  )
}
