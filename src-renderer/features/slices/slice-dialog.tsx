import { useMemo, useState } from 'react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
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
import {
  localNames as chooseLocalNames,
  buildSliceRequest,
  type SliceForm,
  type SliceSpan,
  spanFields,
  parseSpan,
} from './slice-form.ts'
import { startSlice, useBusyReason, describeTarget, useLocalConnection } from './slice-run.ts'
import { texts } from './texts.ts'
import { QueryBox } from '../../common/query-box/query-box.tsx'

/**
 * The dialog for taking a slice, which copies part of a cluster into the local cluster or into a bundle file. The user chooses the
 * topics, the span of records (for example by time or by key), the groups, the target and the masking. Meanwhile, a preview
 * estimates the size. Masking replaces private values with pseudonyms.
 * While the input is incomplete or invalid, the span and the request are `{ problem }` objects, with a message for the user.
 */

const sliceTexts = texts.slice
const debounceMs = 300
const byteRateLimits = [100_000, 1_000_000, 10_000_000, 100_000_000]

interface SliceDialogProps {
  /** The connection whose page shows the progress. */
  readonly pageConnection: string
  readonly initialForm: SliceForm
  readonly onClose: () => void
}

/** Configures a slice, and previews its content before anything is copied. */
export function SliceDialog({ pageConnection, initialForm, onClose }: SliceDialogProps) {
  const [form, setForm] = useState(initialForm)
  const change = (changed: Partial<SliceForm>) => setForm(previous => ({ ...previous, ...changed }))
  const sourceConnection = useConnection(form.connection)
  const localConnection = useLocalConnection()
  const source = describeSource(sourceConnection)
  const { span, debouncedSpan, preview, lastPreview, timeOptions } = usePreview(form)
  // A topic whose name is already taken in the local cluster needs another name.
  const takenNames = lastPreview?.takenNames.filter(topic => form.topics.includes(topic)) ?? []
  const localTopicNames = chooseLocalNames(takenNames, form.names, source.name)
  const request = buildSliceRequest(form, span, localTopicNames, timeOptions)
  // The user cannot submit while another slice is running, the form has a problem, or the preview has not loaded.
  const busyReason = useBusyReason()
  const formProblem = 'problem' in request ? request.problem : undefined
  const previewProblem = preview.data === undefined ? texts.problems.unplanned : undefined
  const disabledReason = busyReason ?? formProblem ?? previewProblem
  const target = { bundlePath: form.target === 'bundle' ? form.file.path : null, localNames: localTopicNames }
  const submit = () => {
    if ('problem' in request) return
    startSlice({ pageConnection, source, ...target, form }, signal => bridge.stream('slices.take', request, signal))
    onClose()
  }
  return (
    <FormDialog
      title={sliceTexts.title}
      isOpen
      widthPx={860}
      onClose={onClose}
      onSubmit={submit}
      failure={preview.failure}
      note={<span className="muted">{disabledReason ?? describeSize(preview.data, form)}</span>}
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
      {lastPreview !== undefined && <Groups form={form} onChange={change} preview={lastPreview} />}
      <Target form={form} onChange={change} names={localTopicNames} hasLocal={localConnection !== undefined} />
      <MaskingSection
        form={form}
        onChange={change}
        span={debouncedSpan}
        source={source}
        targetOf={topic => describeTarget(target, localConnection, topic)}
      />
      <PreviewNotes preview={preview.data} />
      {sourceConnection !== undefined && !('problem' in request) && (
        <Line name={sliceTexts.command}>
          <CopyableCode label={sliceTexts.command} text={sliceCommand(request, sourceConnection)} />
        </Line>
      )}
    </FormDialog>
  )
}

const describeSource = (connection: ConnectionView | undefined) => ({
  name: connection?.name ?? '',
  note: texts.run.readOnly,
  colour: connection && connectionColour(connection),
})

/** Parses the span and loads a preview for it. `lastPreview` is the latest preview, which is retained while a new one is loading. */
function usePreview(form: SliceForm) {
  const timeZone = useTimeZone()
  // A time such as `-15m` keeps its meaning while the dialog is open.
  const [nowMs] = useState(Date.now)
  const timeOptions = { timeZone, nowMs }
  const span = parseSpan(form, timeOptions)
  const hasTopics = form.topics.length > 0
  // With a null input, no preview is requested.
  const input = hasTopics && !('problem' in span) ? { connection: form.connection, topics: [...form.topics], span } : null
  const debouncedInput = useDebounced(input, debounceMs)
  const preview = useCall('slices.preview', debouncedInput)
  const lastPreview = useLast(preview.data)
  return {
    span,
    timeOptions,
    debouncedSpan: debouncedInput?.span ?? null,
    preview,
    lastPreview: hasTopics ? lastPreview : undefined,
  }
}

const PreviewNotes = ({ preview }: { readonly preview: SlicePreview | undefined }) =>
  preview?.notes.map(note => (
    <p key={note} className="warn">
      {note}
    </p>
  ))

function describeSize(preview: SlicePreview | undefined, form: SliceForm): string {
  const topics = preview?.topics ?? []
  const isSizeKnown = topics.every(topic => topic.bytesAbout !== null)
  const bytes = isSizeKnown ? topics.reduce((sum, topic) => sum + (topic.bytesAbout ?? 0), 0) : null
  const records = topics.reduce((sum, it) => sum + it.recordsAbout, 0)
  const isFiltered = form.span === 'key' || form.query.text.trim() !== ''
  return sliceTexts.about(records, bytes, isFiltered)
}

interface FormSectionProps {
  readonly form: SliceForm
  readonly onChange: (changed: Partial<SliceForm>) => void
}

function Source({ form, onChange, onAddConnection }: FormSectionProps & { readonly onAddConnection: () => void }) {
  const connections = useConnections(state => state.connections)
  const topicList = useTopics(form.connection)
  const topicOptions = useMemo(
    () => topicList?.topics.filter(it => !it.internal).map(({ name }) => ({ value: name, label: name })) ?? [],
    [topicList],
  )
  // The chosen topics and groups, and the masking choices for those topics, belong to the previous connection.
  const changeConnection = (connection: string) =>
    onChange({ connection, topics: [], groups: [], keptFields: new Map(), confirmedNames: new Map() })
  const topicsFailure = topicList?.failure
  const noTopicsText = topicList === undefined ? sliceTexts.loadingTopics : sliceTexts.noTopics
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
          onChange={changeConnection}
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
        {topicsFailure !== undefined && <FailureText failure={topicsFailure} />}
        {topicsFailure === undefined && topicOptions.length === 0 && <span className="muted">{noTopicsText}</span>}
      </Line>
    </>
  )
}

/** Lets the user choose the kind of span, and shows the text fields that this kind needs, such as a start and an end time. */
const SpanLine = ({ form, onChange }: FormSectionProps) => (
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

const QueryLine = ({ form: { connection, topics, query }, onChange }: FormSectionProps) => (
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

const Groups = ({ form, onChange, preview }: FormSectionProps & { readonly preview: SlicePreview }) => (
  <Line name={sliceTexts.groups}>
    <Tags
      chosen={form.groups}
      options={preview.groups.map(({ name }) => ({ value: name, label: name }))}
      add={sliceTexts.addGroup}
      onChange={groups => onChange({ groups })}
    />
    {preview.groups.length === 0 && <span className="muted">{sliceTexts.noGroups}</span>}
  </Line>
)

/** Lets the user choose between the local cluster and a bundle file. `names` are the new names for topics that already exist locally. */
function Target({
  form,
  onChange,
  names,
  hasLocal,
}: FormSectionProps & { readonly names: Record<string, string>; readonly hasLocal: boolean }) {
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
