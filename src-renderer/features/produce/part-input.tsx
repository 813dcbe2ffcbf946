import { useEffect, type ReactNode, useState, type KeyboardEvent } from 'react'
import { CustomDecoderSelect } from '../../common/decoders/decoder-select.tsx'
import { CodeInput } from '../../editor/code-input.tsx'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Checkbox, TextArea } from '../../widgets/controls/fields.tsx'
import { Select, type SelectOption } from '../../widgets/controls/select.tsx'
import { type Encoding, type PartField, takesJson, withSchemaChoice, withText } from './part-field.ts'
import { texts } from './texts.ts'
import type { TypeMismatch } from './value-warning.ts'
import styles from './produce.module.css'
import type { CodeEditor } from '../../editor/monaco.ts'
import { otherEncodings } from '../../../src-main/shared/text/decode-text.ts'
import { decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { EnvelopeNote } from './envelope-fields.tsx'
import { RegistryFields, SchemaSelect } from './schema-fields.tsx'

/**
 * The inputs for the key and the value of a record that is being produced. A "part" is either of them: its text, plus the
 * encoding that turns the text into bytes.
 */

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
  const [usesCodeEditor, setUsesCodeEditor] = useRemembered('produce.code-editor', true, isBoolean)
  const startsLikeJson = part.encoding === 'text' && /^\s*[{[]/.test(part.text)
  const language = isJson || startsLikeJson ? 'json' : 'plaintext'
  const emptyPlaceholder = isJson ? '{ }' : ''
  const placeholder = part.isNull ? words.noValue : emptyPlaceholder
  return (
    <PartFrame
      {...props}
      grows
      tools={
        <>
          {usesCodeEditor && isJson && (
            <Button
              tone="quiet"
              disabledReason={editor === undefined ? words.editorLoading : undefined}
              onClick={() => void editor?.getAction('editor.action.formatDocument')?.run()}
            >
              {words.format}
            </Button>
          )}
          <Button tone="quiet" isPressed={usesCodeEditor} onClick={() => setUsesCodeEditor(!usesCodeEditor)}>
            {words.codeEditor}
          </Button>
        </>
      }
    >
      <div className={styles.editor} data-null={part.isNull}>
        {usesCodeEditor ? (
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

/** Surrounds a part's text field with its title, its encoding and schema controls, and the checkbox for null. */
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

/** Configures the value's code editor once it has loaded: disables auto-closing and suggestions, and marks a type mismatch. */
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
  useMismatchMark(editor, text, mismatch)
  return [editor, setEditor] as const
}

/** Highlights the line of a JSON field whose type is unusual for the topic, and adds a remark such as `usually a number` after it. */
function useMismatchMark(editor: CodeEditor | undefined, text: string, mismatch: TypeMismatch | undefined): void {
  const mismatchLine = mismatch === undefined ? undefined : text.slice(0, mismatch.at).split(/\r\n?|\n/).length
  const remark = mismatch?.remark
  useEffect(() => {
    const model = editor?.getModel()
    if (editor === undefined || !model || mismatchLine === undefined || mismatchLine > model.getLineCount()) return undefined
    const range = {
      startLineNumber: mismatchLine,
      startColumn: 1,
      endLineNumber: mismatchLine,
      endColumn: model.getLineMaxColumn(mismatchLine),
    }
    const inlineRemark = { content: `    ${remark}`, inlineClassName: styles.remark ?? '' }
    const decorations = editor.createDecorationsCollection([
      { range, options: { isWholeLine: true, className: styles.mismatchLine ?? '', after: inlineRemark } },
    ])
    return () => decorations.clear()
    // `text` is a dependency because setting the text programmatically also clears the decorations.
  }, [editor, mismatchLine, remark, text])
}

/**
 * Requires Shift+Enter for line breaks in keys and headers, where they are rarely intended. A single-line input would strip existing ones.
 */
export function preventLineBreak(event: KeyboardEvent): void {
  if (event.key === 'Enter' && !event.shiftKey) event.preventDefault()
}
