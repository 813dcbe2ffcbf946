import { type ChangeEvent, type ComponentProps, type ReactNode, useState } from 'react'
import { type ParsedQuery, queryCharsMax } from '../../../src-main/shared/query/parse-query.ts'
import { classes } from '../../widgets/classes.ts'
import styles from './query-box.module.css'

interface QueryInputProps extends Omit<ComponentProps<'textarea'>, 'onChange'> {
  readonly value: string
  readonly parsed: ParsedQuery
  readonly onChange: (text: string, caret: number) => void
}

/**
 * The input for a search query, with syntax highlighting. A text area cannot colour its text, so that text is transparent and lies over a
 * coloured copy. The query is one line, which wraps.
 */
export function QueryInput({ value, parsed, onChange, ...textareaProps }: QueryInputProps) {
  // While an input method (IME) is composing text, the text area's own text is shown instead of the copy, so that its underline is visible.
  const [isComposing, setComposing] = useState(false)
  // A saved script may have several lines. Each line break becomes one space, so that the positions of the tokens stay valid.
  const text = value.replaceAll(/[\r\n]/g, ' ')
  const change = ({ target }: ChangeEvent<HTMLTextAreaElement>) => {
    removeLineBreaks(target)
    onChange(target.value, target.selectionStart)
  }
  return (
    <div className={classes(styles.editor, isComposing && styles.composing)}>
      <div className={styles.highlighted} aria-hidden>
        {highlightSyntax(text, parsed)}
      </div>
      <textarea
        {...textareaProps}
        rows={1}
        value={text}
        maxLength={queryCharsMax}
        autoComplete="off"
        spellCheck={false}
        onChange={change}
        onCompositionStart={() => setComposing(true)}
        onCompositionEnd={() => setComposing(false)}
      />
    </div>
  )
}

/** Joins pasted or dropped lines. It changes the element itself, because a new value from React would move the caret to the end. */
function removeLineBreaks(input: HTMLTextAreaElement): void {
  const { value, selectionEnd } = input
  if (!value.includes('\n')) return
  const joinLines = (lines: string) => lines.replaceAll(/\n\s*/g, ' ')
  const head = joinLines(value.slice(0, selectionEnd))
  input.value = head + joinLines(value.slice(selectionEnd))
  input.setSelectionRange(head.length, head.length)
}

/** Splits the text at the edges of the tokens and of the error, and marks each piece for the style sheet. */
function highlightSyntax(text: string, { tokens, error }: ParsedQuery): ReactNode[] {
  const markedRanges = error === null ? tokens : [...tokens, error]
  const edges = [...new Set([0, ...markedRanges.flatMap(({ from, to }) => [from, to])])].toSorted((a, b) => a - b)
  const tokenKindsByStart = new Map(tokens.map(({ from, kind }) => [from, kind]))
  const isInError = (position: number) => error !== null && position >= error.from && position < error.to
  return edges.map((from, index) => (
    <span key={from} data-token={tokenKindsByStart.get(from)} data-error={isInError(from) || undefined}>
      {text.slice(from, edges[index + 1])}
    </span>
  ))
}
