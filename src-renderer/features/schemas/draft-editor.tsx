import { useEffect, useMemo, useState } from 'react'
import type { OutlinedVersion, LocatedProblem, SchemaVerdict, SchemaVersion } from '../../../src-main/contract/views/registry.ts'
import { useCall } from '../../bridge/use-call.ts'
import { CodeInput } from '../../editor/code-input.tsx'
import type { CodeEditor } from '../../editor/monaco.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Loaded } from '../../widgets/display/states.tsx'
import { AddField } from './add-field.tsx'
import { ChangesTable, problemAppliesTo } from './changes-table.tsx'
import { diffFields } from './field-changes.ts'
import { AddReference, DraftReferences } from './references.tsx'
import { schemaLanguage } from './schema-view.tsx'
import { texts } from './texts.ts'
import styles from './subject.module.css'

const words = texts.draft
const noProblems: readonly LocatedProblem[] = []

export type SchemaDraft = Pick<SchemaVersion, 'type' | 'schema' | 'references'>

interface DraftEditorProps {
  readonly connection: string
  readonly draft: SchemaDraft
  readonly version: number
  /** Undefined for the first version of a subject. */
  readonly base: OutlinedVersion | undefined
  readonly verdict: SchemaVerdict | undefined
  readonly onChange: (draft: SchemaDraft) => void
  /** Undefined while there is nothing to discard. */
  readonly onDiscard: (() => void) | undefined
}

/** Edits a draft, either as text or as a table that compares its fields with the base version. */
export function DraftEditor(props: DraftEditorProps) {
  const { connection, draft, base, verdict, onChange, onDiscard } = props
  const [isText, setText] = useState(base === undefined)
  const { setEditor, reveal } = useReveal()
  const setSchema = (schema: string) => onChange({ ...draft, schema })
  const open = ({ from }: { readonly from: number }) => {
    setText(true)
    reveal(from)
  }
  return (
    <section className={styles.editing} aria-label={words.label}>
      {isText ? (
        <>
          <div className={styles.text}>
            <CodeInput
              label={words.editor}
              value={draft.schema}
              language={schemaLanguage(draft)}
              problems={verdict?.places ?? noProblems}
              onChange={setSchema}
              onEditor={setEditor}
            />
          </div>
          <Problems verdict={verdict} problems={verdict?.places ?? noProblems} onOpen={open} />
        </>
      ) : (
        <DraftFields {...props} onOpen={open} />
      )}
      <DraftReferences references={draft.references} onChange={references => onChange({ ...draft, references })} />
      <div className={styles.actions}>
        <AddField draft={{ connection, type: draft.type, schema: draft.schema }} onAdded={setSchema} />
        <Button tone="quiet" onClick={() => setText(!isText)}>
          {isText ? words.asTable : words.asText}
        </Button>
        <AddReference {...draft} onChange={references => onChange({ ...draft, references })} />
        {onDiscard !== undefined && (
          <Button tone="quiet" onClick={onDiscard}>
            {words.discard}
          </Button>
        )}
      </div>
    </section>
  )
}

/** Moves the cursor to a character offset as soon as the editor has mounted. */
function useReveal() {
  const [editor, setEditor] = useState<CodeEditor | undefined>()
  const [pendingOffset, setPendingOffset] = useState<number | undefined>()
  useEffect(() => {
    const position = pendingOffset === undefined ? undefined : editor?.getModel()?.getPositionAt(pendingOffset)
    if (editor === undefined || position === undefined) return
    editor.setPosition(position)
    editor.revealPositionInCenter(position)
    editor.focus()
    setPendingOffset(undefined)
  }, [editor, pendingOffset])
  return { setEditor, reveal: setPendingOffset }
}

type Open = (recency: { readonly from: number }) => void

function DraftFields({ connection, draft, version, base, verdict, onOpen }: DraftEditorProps & { readonly onOpen: Open }) {
  const outline = useCall('registry.outline', { connection, type: draft.type, schema: draft.schema || ' ' })
  const fields = outline.data?.fields
  const changes = useMemo(() => (fields?.length ? diffFields(base?.fields ?? [], fields) : []), [base, fields])
  const problems = verdict?.places ?? noProblems
  const unlisted = problems.filter(problem => problem.field === '' || !changes.some(change => problemAppliesTo(change, problem)))
  return (
    <div className={styles.fields}>
      <Loaded state={outline}>
        {() => (
          <>
            <Problems verdict={verdict} problems={unlisted} onOpen={onOpen} />
            {changes.length > 0 && (
              <ChangesTable
                changes={changes}
                problems={problems}
                onOpen={onOpen}
                before={base?.version}
                after={version}
                isComplete={verdict !== undefined && listsAllProblems(verdict)}
              />
            )}
          </>
        )}
      </Loaded>
    </div>
  )
}

/**
 * Whether the verdict lists every problem. A rejection covers only one direction and one version, so under other compatibility levels
 * there may be more.
 */
const listsAllProblems = ({ state, reason, level }: SchemaVerdict): boolean =>
  state === 'compatible' || (reason !== null && (level === 'BACKWARD' || level === 'FORWARD'))

interface ProblemsProps {
  readonly verdict: SchemaVerdict | undefined
  readonly problems: readonly LocatedProblem[]
  readonly onOpen: Open
}

/** Each problem links to its position in the text. If none has a position, the registry's own messages are shown. */
function Problems({ verdict, problems, onOpen }: ProblemsProps) {
  const messages = verdict === undefined || verdict.places.length > 0 ? [] : verdict.messages
  if (problems.length + messages.length === 0) return null
  return (
    <ul className={styles.problems} aria-label={words.problems} tabIndex={problems.length === 0 ? 0 : undefined}>
      {messages.map(message => (
        <li key={message} className="mono">
          {message}
        </li>
      ))}
      {problems.map((problem, index) => (
        // oxlint-disable-next-line react/no-array-index-key -- the same rule may be violated twice at one position
        <li key={index}>
          <button type="button" title={problem.path} onClick={() => onOpen(problem)}>
            {problem.field !== '' && <b className="bad">{problem.field}</b>} {problem.message}{' '}
            <span className="muted mono">{problem.rule}</span>
          </button>
        </li>
      ))}
    </ul>
  )
}
