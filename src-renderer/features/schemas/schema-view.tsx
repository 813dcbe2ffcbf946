import { useMemo, useState, useId, type KeyboardEvent } from 'react'
import type { OutlinedVersion, SchemaField, SchemaVersion } from '../../../src-main/contract/views/registry.ts'
import { CodeView } from '../../editor/code-view.tsx'
import { texts } from './texts.ts'
import styles from './schemas.module.css'

export const schemaLanguage = ({ type }: Pick<SchemaVersion, 'type'>): string => (type === 'PROTOBUF' ? 'proto' : 'json')

/** The fields of one version. Its text appears beside them when one is selected, or if it has none. */
export function FieldsView({ schema }: { readonly schema: OutlinedVersion }) {
  const [selected, setSelected] = useState<SchemaField | undefined>()
  const marked = useMemo(
    () => (selected === undefined ? undefined : { from: selected.from, to: selected.to, isRevealed: true }),
    [selected],
  )
  const text = <CodeView label={texts.subject.text} text={schema.text} language={schemaLanguage(schema)} marked={marked} />
  if (schema.fields.length === 0) return text
  return (
    <div className={styles.split} data-with-text={selected !== undefined}>
      <FieldTree fields={schema.fields} selected={selected} onSelect={setSelected} />
      {selected !== undefined && text}
    </div>
  )
}

const indentPx = 16

interface FieldTreeProps {
  readonly fields: readonly SchemaField[]
  readonly selected: SchemaField | undefined
  readonly onSelect: (field: SchemaField) => void
}

/** A schema as a tree. The arrow keys move, collapse and expand. The selected field is marked in the text beside the tree. */
function FieldTree({ fields, selected, onSelect }: FieldTreeProps) {
  const [folded, setFolded] = useState<ReadonlySet<SchemaField>>(new Set())
  const { lines, hidden } = useMemo(() => shownFields(fields, folded), [fields, folded])
  const id = useId()
  const at = Math.max(
    0,
    lines.findIndex(({ field }) => field === selected),
  )
  const fold = (field: SchemaField, isFolded: boolean) => {
    const next = new Set(folded)
    if (isFolded) next.add(field)
    else next.delete(field)
    setFolded(next)
  }
  const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
    const current = lines[at]
    const step = { ArrowDown: selected === undefined ? 0 : 1, ArrowUp: -1, Home: -at, End: lines.length }[event.key]
    if (step !== undefined) {
      const next = Math.max(0, Math.min(lines.length - 1, at + step))
      const line = lines[next]
      if (line !== undefined) onSelect(line.field)
      event.currentTarget.children[next]?.scrollIntoView({ block: 'nearest' })
    } else if (current !== undefined && (event.key === 'ArrowLeft' || event.key === 'ArrowRight'))
      fold(current.field, event.key === 'ArrowLeft')
    else return
    event.preventDefault()
  }
  return (
    <div
      role="tree"
      aria-label={texts.fields.label}
      aria-activedescendant={selected === undefined ? undefined : `${id}-${at}`}
      tabIndex={0}
      className={styles.tree}
      onKeyDown={onKeyDown}
    >
      {lines.map(({ field, level }, index) => (
        <div
          // oxlint-disable-next-line react/no-array-index-key -- fields may be equal, and another schema replaces them all
          key={index}
          id={`${id}-${index}`}
          role="treeitem"
          aria-level={level}
          aria-selected={field === selected}
          {...(field.fields.length === 0 ? {} : { 'aria-expanded': !folded.has(field) })}
          data-focused={index === at}
          className={styles.field}
          onClick={() => onSelect(field)}
          onDoubleClick={() => fold(field, !folded.has(field))}
        >
          <FieldCells field={field} level={level} />
        </div>
      ))}
      {hidden > 0 && <p className="faint">{texts.fields.more(hidden)}</p>}
    </div>
  )
}

function FieldCells({ field: { name, type, number, fallback, doc, values }, level }: FieldLine) {
  const value = number === null && fallback === null ? '' : `= ${number ?? fallback}`
  const about = [doc, texts.fields.values(values)].filter(Boolean).join(' · ')
  return (
    <>
      <span className="mono cut" style={{ paddingLeft: 10 + (level - 1) * indentPx }} title={name}>
        {name}
      </span>
      <span className="mono cut" title={type}>
        {type}
      </span>
      <span className="mono cut muted" title={value}>
        {value}
      </span>
      <span className="cut muted" title={about}>
        {about}
      </span>
    </>
  )
}

/** The maximum number of lines in the tree. Generated schemas may have many thousands; the text beside the tree has them all. */
const linesMax = 1_000

interface FieldLine {
  readonly field: SchemaField
  readonly level: number
}

/** The lines of the tree from top to bottom, without the contents of collapsed fields. */
function shownFields(
  fields: readonly SchemaField[],
  folded: ReadonlySet<SchemaField>,
): { readonly lines: readonly FieldLine[]; readonly hidden: number } {
  const lines: FieldLine[] = []
  let hidden = 0
  const add = (list: readonly SchemaField[], level: number): void => {
    for (const field of list) {
      if (lines.length < linesMax) lines.push({ field, level })
      else hidden += 1
      if (!folded.has(field)) add(field.fields, level + 1)
    }
  }
  add(fields, 1)
  return { lines, hidden }
}
