import { useState } from 'react'
import type { ReactNode } from 'react'
import { CodeInput } from '../../editor/code-input.tsx'
import type { CodeEditor } from '../../editor/monaco.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { Button } from '../../widgets/button.tsx'
import { Checkbox, TextArea } from '../../widgets/fields.tsx'
import { Select } from '../../widgets/select.tsx'
import { encodingOptions, takesJson } from './encodings.ts'
import type { Encoding, OriginalPart, PartField } from './produce-form.ts'
import { preventLineBreak } from './prevent-line-break.ts'
import { withText } from './produce-form.ts'
import { SampleButton } from './sample-button.tsx'
import { MessageSelect, SchemaSelect, SubjectSelect } from './schema-select.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'

const words = texts.record

export interface PartInputProps {
  readonly connection: string
  readonly topic: string
  /** The label of the text field, such as `Key`. */
  readonly label: string
  readonly part: PartField
  readonly onChange: (part: PartField) => void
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

const isBoolean = (value: unknown): value is boolean => typeof value === 'boolean'

/** The value of a record, in a plain text field or a code editor. */
export function ValueInput(props: PartInputProps) {
  const { part, label, onChange } = props
  const [editor, setEditor] = useState<CodeEditor | undefined>(undefined)
  const isJson = takesJson(part.encoding)
  const [isCode, setCode] = useCodeEditor(part.original, isJson)
  const language = isJson || (part.encoding === 'text' && /^\s*[{[]/.test(part.text)) ? 'json' : 'plaintext'
  const placeholder = part.isNull ? words.noValue : isJson ? '{ }' : ''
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

/** Whether to use the code editor. JSON of an existing record opens there even if somebody usually prefers the plain field. */
function useCodeEditor(original: OriginalPart | undefined, isJson: boolean): readonly [boolean, (isCode: boolean) => void] {
  const [isPreferred, setPreferred] = useRemembered('produce.code-editor', false, isBoolean)
  const [chosenFor, setChosenFor] = useState<OriginalPart | undefined>(undefined)
  const isJsonRecord = isJson && original !== undefined && chosenFor !== original
  const choose = (isCode: boolean) => {
    setChosenFor(original)
    setPreferred(isCode)
  }
  return [isPreferred || isJsonRecord, choose]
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
          onChange={encoding => onChange({ ...part, encoding })}
        />
        {part.encoding === 'schema' && (
          <SchemaSelect label={words.schema(name)} value={part.schema} onChange={schema => onChange({ ...part, schema })} />
        )}
        {part.encoding === 'registry' && (
          <SubjectSelect
            label={words.subject(name)}
            connection={props.connection}
            value={part.subject}
            defaultSubject={`${props.topic}-${name}`}
            // A record may name its message, but not its subject.
            onChange={subject => onChange({ ...part, subject, message: part.subject === '' ? part.message : null })}
          />
        )}
        {part.encoding === 'registry' && part.subject !== '' && (
          <MessageSelect
            label={words.message(name)}
            connection={props.connection}
            subject={part.subject}
            value={part.message?.name}
            onChange={message => onChange({ ...part, message: { name: message } })}
          />
        )}
        {part.encoding === 'registry' && part.subject !== '' && (
          <SampleButton connection={props.connection} part={part} label={words.sample(name)} onChange={onChange} />
        )}
        <span className="grow" />
        {props.tools}
        <Checkbox label={props.nullLabel} checked={part.isNull} onChange={isNull => onChange({ ...part, isNull })} />
      </div>
      {props.children}
    </div>
  )
}
