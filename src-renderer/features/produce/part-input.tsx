import { useCallback, useEffect, useMemo, useRef, type ReactNode, useState, type KeyboardEvent } from 'react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { CustomDecoderSelect } from '../../common/decoders/decoder-select.tsx'
import { CodeInput } from '../../editor/code-input.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Checkbox, TextArea } from '../../widgets/controls/fields.tsx'
import { Select, type SelectOption } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { toOption } from '../../widgets/controls/search-options.ts'
import { type Encoding, type PartField, takesJson, withSchemaChoice, withText } from './produce-form.ts'
import { texts } from './texts.ts'
import type { TypeMismatch } from './value-warning.ts'
import styles from './produce.module.css'
import type { CodeEditor } from '../../editor/monaco.ts'
import { otherEncodings } from '../../../src-main/shared/text/decode-text.ts'
import { decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { EnvelopeNote, PartVersionSelect } from './envelope-fields.tsx'

const words = texts.record

export const encodingOptions: readonly SelectOption<Encoding>[] = [
  { value: 'text', label: texts.encodings.text },
  { value: 'json', label: texts.encodings.json, hint: texts.encodings.jsonHint },
  { value: 'hex', label: texts.encodings.hex },
  { value: 'base64', label: texts.encodings.base64 },
  { value: 'int32', label: texts.encodings.int32 },
  { value: 'int64', label: texts.encodings.int64 },
  { value: 'float32', label: texts.encodings.float32 },
  { value: 'float64', label: texts.encodings.float64 },
  { value: 'uuid', label: texts.encodings.uuid },
  { value: 'msgpack', label: texts.encodings.msgpack, hint: texts.encodings.fromJson },
  { value: 'cbor', label: texts.encodings.cbor, hint: texts.encodings.fromJson },
  { value: 'schema', label: texts.encodings.schema, hint: texts.encodings.schemaHint },
  { value: 'registry', label: texts.encodings.registry, hint: texts.encodings.registryHint },
  { value: 'custom', label: texts.encodings.custom, hint: texts.encodings.fromJson },
  ...otherEncodings.map(value => ({ value, label: decoderTitle(value) })),
]

export interface PartInputProps {
  readonly connection: string
  readonly topic: string
  /** The label of the text field, such as `Key`. */
  readonly label: string
  readonly part: PartField
  /** `isAutomatic` marks a default that was filled in without the user. */
  readonly onChange: (part: PartField, isAutomatic?: boolean) => void
  /** `Null key` or `Tombstone`. */
  readonly nullLabel: string
  readonly problem: string | undefined
  readonly onSubmit: () => void
}

/** The key of a record, with its encoding. */
export function KeyInput(props: PartInputProps) {
  const { part, label, onChange } = props
  return (
    <PartFrame {...props}>
      <TextArea
        label={label}
        hideLabel
        rows={1}
        value={part.text}
        onChange={text => onChange(withText(part, text))}
        placeholder={part.isNull ? words.noKey : ''}
        error={props.problem}
        onKeyDown={preventLineBreak}
      />
    </PartFrame>
  )
}

/** The value of a record, in a code editor or a plain text field. */
export function ValueInput(props: PartInputProps & { readonly mismatch: TypeMismatch | undefined }) {
  const { part, label, onChange } = props
  const [editor, setEditor] = useValueEditor(part.text, props.mismatch)
  const isJson = takesJson(part.encoding)
  const [isCode, setCode] = useRemembered('produce.code-editor', true, isBoolean)
  const startsLikeJson = part.encoding === 'text' && /^\s*[{[]/.test(part.text)
  const language = isJson || startsLikeJson ? 'json' : 'plaintext'
  const emptyText = isJson ? '{ }' : ''
  const placeholder = part.isNull ? words.noValue : emptyText
  return (
    <PartFrame
      {...props}
      grows
      tools={
        <>
          {isCode && isJson && (
            <Button
              tone="quiet"
              disabledReason={editor === undefined ? words.editorLoading : undefined}
              onClick={() => void editor?.getAction('editor.action.formatDocument')?.run()}
            >
              {words.format}
            </Button>
          )}
          <Button tone="quiet" isPressed={isCode} onClick={() => setCode(!isCode)}>
            {words.codeEditor}
          </Button>
        </>
      }
    >
      <div className={styles.editor} data-null={part.isNull}>
        {isCode ? (
          <CodeInput
            label={label}
            value={part.text}
            onChange={text => onChange(withText(part, text))}
            language={language}
            placeholder={placeholder}
            onSubmit={props.onSubmit}
            onEditor={setEditor}
          />
        ) : (
          <TextArea
            label={label}
            hideLabel
            value={part.text}
            onChange={text => onChange(withText(part, text))}
            placeholder={placeholder}
          />
        )}
      </div>
      {props.problem !== undefined && part.text !== '' && (
        <div role="alert" className="bad">
          {props.problem}
        </div>
      )}
    </PartFrame>
  )
}

function PartFrame(
  props: PartInputProps & { readonly grows?: boolean; readonly tools?: ReactNode; readonly children: ReactNode },
) {
  const { label, part, onChange } = props
  const name = label.toLowerCase()
  return (
    <div className={props.grows === true ? styles.partGrowing : styles.part} role="group" aria-label={words.part(label)}>
      <div className={styles.partHead}>
        <span className={styles.partTitle} aria-hidden>
          {label}
        </span>
        <Select<Encoding>
          label={words.encoding(name)}
          value={part.encoding}
          options={encodingOptions}
          onChange={encoding => onChange(encoding === part.encoding ? part : withSchemaChoice(part, { encoding }))}
        />
        {part.encoding === 'schema' && (
          <SchemaSelect
            label={words.schema(name)}
            value={part.schema}
            onChange={schema => onChange(withSchemaChoice(part, { schema }))}
          />
        )}
        {part.encoding === 'custom' && (
          <CustomDecoderSelect
            part={name}
            value={part.schema}
            onChange={schema => onChange(withSchemaChoice(part, { schema }))}
          />
        )}
        {part.encoding === 'registry' && <RegistryFields {...props} name={name} />}
        <span className="grow" />
        {props.tools}
        <Checkbox label={props.nullLabel} checked={part.isNull} onChange={isNull => onChange({ ...part, isNull })} />
      </div>
      {props.children}
      <EnvelopeNote part={part} />
    </div>
  )
}

/** Chooses the subject, version and message. A schema of AWS Glue, or one without a subject, cannot be changed. */
function RegistryFields({ connection, topic, name, part, onChange }: PartInputProps & { readonly name: string }) {
  const { envelope, subject } = part
  if (envelope !== undefined && (envelope.framing === 'glue' || subject === ''))
    return <span className="muted cut">{texts.schemas.fixed(envelope)}</span>
  return (
    <>
      <SubjectSelect
        label={words.subject(name)}
        connection={connection}
        value={subject}
        defaultSubject={`${topic}-${name}`}
        onChange={(chosen, isDefault) =>
          onChange(chosen === subject ? part : withSchemaChoice(part, { subject: chosen, message: null }), isDefault)
        }
      />
      {subject !== '' && (
        <>
          <PartVersionSelect label={words.version(name)} connection={connection} part={part} onChange={onChange} />
          <MessageSelect
            label={words.message(name)}
            connection={connection}
            subject={subject}
            value={part.message?.name}
            onChange={message => onChange({ ...part, message: { name: message } })}
          />
          <SampleButton connection={connection} part={part} label={words.sample(name)} onChange={onChange} />
        </>
      )}
    </>
  )
}

interface SampleButtonProps {
  readonly connection: string
  readonly part: PartField
  readonly label: string
  readonly onChange: PartInputProps['onChange']
}

/** Fills in sample JSON for the chosen version and message: on click, and automatically until the user types. */
function SampleButton({ connection, part, label, onChange }: SampleButtonProps) {
  const latest = useLatestValue({ part, onChange })
  /** The last sample. It may be replaced, unlike text that the user typed. */
  const filled = useRef('')
  const { subject } = part
  const version = part.version ?? part.envelope?.version
  const message = part.message?.name
  const fill = useCallback(
    async (isClicked: boolean) => {
      const canReplace = () => isClicked || latest.current.part.text === '' || latest.current.part.text === filled.current
      if (!canReplace()) return
      try {
        const chosen = message === undefined ? {} : { message: { name: message } }
        const text = await bridge.call('records.sample', { connection, subject, version, ...chosen })
        const { part: current, onChange: change } = latest.current
        const hasSchemaChanged = current.subject !== subject || current.message?.name !== message
        if (hasSchemaChanged || !canReplace()) return
        filled.current = text
        change(withText(current, text), !isClicked)
      } catch (error) {
        if (isClicked) toast({ level: 'error', title: words.sampleFailed, detail: failureOf(error).message })
      }
    },
    [connection, subject, version, message, latest],
  )
  useEffect(() => void fill(false), [fill])
  return (
    <Button tone="quiet" aria-label={label} title={words.sampleHint} onClick={() => void fill(true)}>
      {words.sampleShort}
    </Button>
  )
}

interface SchemaSelectProps {
  readonly label: string
  readonly value: string
  readonly onChange: (schema: string, isDefault?: boolean) => void
}

/** Chooses a schema of the schema folder. */
function SchemaSelect({ label, value, onChange }: SchemaSelectProps) {
  const { data } = useLatest('schemas.watch', {})
  const names = data?.schemas.map(schema => ({ value: schema.name, label: schema.name, hint: schema.type })) ?? []
  if (names.length === 0) return <span className="warn">{data === undefined ? texts.schemas.loading : texts.schemas.none}</span>
  return <Select label={label} value={value} options={names} onChange={onChange} />
}

interface SubjectSelectProps extends SchemaSelectProps {
  readonly connection: string
  /** The subject that producers of this topic use by default. It is selected if it exists. */
  readonly defaultSubject: string
}

/** Chooses a subject of the schema registry. */
function SubjectSelect({ connection, label, value, defaultSubject, onChange }: SubjectSelectProps) {
  const { data, failure } = useCall('registry.subjects', { connection })
  const latestOnChange = useLatestValue(onChange)
  const options = useMemo(() => data?.map(toOption) ?? [], [data])
  const hasDefault = data?.includes(defaultSubject) === true
  useEffect(() => {
    if (hasDefault && value === '') latestOnChange.current(defaultSubject, true)
  }, [hasDefault, value, defaultSubject, latestOnChange])
  if (data === undefined)
    return failure === undefined ? <span className="muted">{texts.schemas.loading}</span> : <FailureText failure={failure} />
  if (data === null) return <span className="warn">{texts.schemas.noRegistry}</span>
  if (data.length === 0) return <span className="warn">{texts.schemas.noSubjects}</span>
  return (
    <>
      <Select label={label} value={value} options={options} onChange={onChange} />
      {value !== '' && <PageLink route={{ kind: 'subject', connection, subject: value }}>{texts.schemas.open}</PageLink>}
    </>
  )
}

interface MessageSelectProps {
  readonly label: string
  readonly connection: string
  readonly subject: string
  /** Undefined for the first message. */
  readonly value: string | undefined
  readonly onChange: (message: string) => void
}

/** Chooses a message of a Protobuf schema that has several. */
function MessageSelect({ label, connection, subject, value, onChange }: MessageSelectProps) {
  const { data: names } = useCall('registry.messages', { connection, subject })
  const [first] = names ?? []
  if (names === undefined || first === undefined || names.length === 1) return null
  const options = names.map(name => ({ value: name, label: name }))
  return <Select label={label} value={value ?? first} options={options} onChange={onChange} />
}

/**
 * Configures the value's code editor once it has loaded: disables auto-closing and suggestions, and highlights the line of a type
 * mismatch.
 */
function useValueEditor(text: string, mismatch: TypeMismatch | undefined) {
  const [editor, setEditor] = useState<CodeEditor | undefined>(undefined)
  useEffect(() => {
    editor?.updateOptions({
      autoClosingBrackets: 'never',
      autoClosingQuotes: 'never',
      autoSurround: 'never',
      quickSuggestions: false,
      suggestOnTriggerCharacters: false,
    })
  }, [editor])

  const line = mismatch === undefined ? undefined : text.slice(0, mismatch.at).split(/\r\n?|\n/).length
  const remark = mismatch?.remark
  useEffect(() => {
    const model = editor?.getModel()
    if (editor === undefined || !model || line === undefined || line > model.getLineCount()) return undefined
    const range = { startLineNumber: line, startColumn: 1, endLineNumber: line, endColumn: model.getLineMaxColumn(line) }
    const after = { content: `    ${remark}`, inlineClassName: styles.remark ?? '' }
    const marks = editor.createDecorationsCollection([
      { range, options: { isWholeLine: true, className: styles.mismatchLine ?? '', after } },
    ])
    return () => marks.clear()
    // `text` is a dependency because setting the text programmatically also clears the decorations.
  }, [editor, line, remark, text])
  return [editor, setEditor] as const
}

/**
 * Requires Shift+Enter for line breaks in keys and headers, where they are rarely intended. A single-line input would strip existing
 * ones.
 */
export function preventLineBreak(event: KeyboardEvent): void {
  if (event.key === 'Enter' && !event.shiftKey) event.preventDefault()
}
