// The search box for records. It takes a query such as `status:PAID`, suggests fields and values while the user types, and shows syntax
// errors in a dropdown. It only edits the query. Running it is up to the caller.
import {
  type ClipboardEvent,
  memo,
  type MouseEvent,
  type ReactNode,
  type RefObject,
  useId,
  useMemo,
  useRef,
  useState,
} from 'react'
import { flushSync } from 'react-dom'
import { CaseSensitive, CircleHelp, Search, X } from 'lucide-react'
import { Popover } from 'radix-ui'
import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import type { QueryDraft } from '../../../src-main/shared/query/query-text.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import type { Suggestion } from './complete-query.ts'
import { QueryInput } from './query-input.tsx'
import { findIndexForTab, handleQueryKey, hasActiveOption } from './query-keys.ts'
import { type SchemaSource, type Suggestions, useSuggestions } from './use-suggestions.ts'
import { texts } from './texts.ts'
import controls from '../../widgets/controls/controls.module.css'
import styles from './query-box.module.css'

export interface QueryBoxProps {
  /** The accessible name of the search landmark. The input inside it is the combobox `Query`. */
  readonly label: string
  readonly placeholder: string
  readonly value: QueryDraft
  readonly onChange: (value: QueryDraft) => void
  /** Called instead of `onChange` when the user edits the text, as opposed to accepting a suggestion or pressing a button. */
  readonly onType?: (value: QueryDraft) => void
  readonly onBlur?: () => void
  /** Called for Enter, unless the query is invalid. Without it, Enter submits the surrounding form. */
  readonly onSubmit?: () => void
  /** Adds a button that clears the search. Escape calls it too. */
  readonly onClear?: () => void
  /** Called for ↓ while no suggestions are shown. In a wrapped query, only at its end. */
  readonly onArrowDown?: () => void
  readonly onPaste?: (event: ClipboardEvent<HTMLTextAreaElement>) => void
  /** Listed in place of the completions. */
  readonly offers?: Suggestions | undefined
  /** The records whose fields and values are suggested. */
  readonly rows?: readonly RecordRow[]
  /** The topic whose schema supplies further fields. */
  readonly source?: SchemaSource | undefined
  readonly inputRef?: RefObject<HTMLTextAreaElement | null>
  readonly className?: string | undefined
  /** Shown after the input, such as a count or a button. */
  readonly children?: ReactNode
}

const noRows: readonly RecordRow[] = []

export function QueryBox(props: QueryBoxProps) {
  const { value, onChange, onType = onChange, rows = noRows } = props
  const id = useId()
  const ownRef = useRef<HTMLTextAreaElement>(null)
  const input = props.inputRef ?? ownRef
  const [focus, setFocus] = useState<'never-focused' | 'focused' | 'blurred'>('never-focused')
  // Finding the schema reads records, so wait until the box first gets the focus.
  const completions = useSuggestions(rows, focus === 'never-focused' ? undefined : props.source)
  const suggestions = props.offers ?? completions
  const parsed = useMemo(() => parseQuery(value.text), [value.text])
  const problem = parsed.error ? capitalizeError(parsed.error.message) : undefined
  const isListOpen = suggestions.options.length > 0
  // A suggestion has the whole query with the completion inserted, and the new position of the caret.
  const accept = ({ text, caret, run }: Suggestion) => {
    if (run !== undefined) {
      completions.close()
      return run()
    }
    // The new text must be in the DOM before the caret can be set.
    flushSync(() => onChange({ ...value, text }))
    input.current?.setSelectionRange(caret, caret)
    // After a field has been accepted, its values are suggested next.
    const hasAcceptedField = text[caret - 1] === ':'
    if (hasAcceptedField) suggestions.open(text, caret)
    else suggestions.close()
  }
  return (
    <Popover.Root open={focus === 'focused' && (isListOpen || problem !== undefined)}>
      <Popover.Anchor asChild>
        <div role="search" aria-label={props.label} className={classes(styles.box, props.className)}>
          <div className={styles.field}>
            <Search aria-hidden className={styles.glass} />
            <QueryInput
              ref={input}
              role="combobox"
              aria-label={texts.input}
              aria-autocomplete="list"
              aria-expanded={isListOpen}
              aria-controls={isListOpen ? id : undefined}
              aria-activedescendant={hasActiveOption(suggestions) ? `${id}-${suggestions.activeIndex}` : undefined}
              aria-invalid={problem !== undefined}
              title={problem}
              placeholder={props.placeholder}
              value={value.text}
              parsed={parsed}
              onChange={(text, caret) => {
                onType({ ...value, text })
                completions.open(text, caret)
              }}
              onPaste={props.onPaste}
              onKeyDown={event =>
                handleQueryKey(event, { suggestions, accept, text: value.text, isValid: problem === undefined }, props)
              }
              onPointerDown={suggestions.close}
              onFocus={() => setFocus('focused')}
              onBlur={() => {
                setFocus('blurred')
                suggestions.close()
                props.onBlur?.()
              }}
            />
          </div>
          <BoxTools {...props} input={input} />
        </div>
      </Popover.Anchor>
      <Dropdown id={id} suggestions={suggestions} problem={problem} onAccept={accept} />
    </Popover.Root>
  )
}

/** Capitalizes a message, unless it begins with query syntax: `js:`, or a field name that is followed by "is". */
const capitalizeError = (message: string): string => message.replace(/^(?!js:|\w+ is )./, first => first.toUpperCase())

const keepFocus = (event: { preventDefault: () => void }): void => event.preventDefault()
const scrollIntoView = (element: HTMLElement | null): void => void element?.scrollIntoView({ block: 'nearest' })

interface DropdownProps {
  readonly id: string
  readonly suggestions: Suggestions
  readonly problem: string | undefined
  readonly onAccept: (suggestion: Suggestion) => void
}

/** Shows the suggestions, or else the error. The focus stays in the input. */
const Dropdown = ({ id, suggestions: { options, activeIndex }, problem, onAccept }: DropdownProps) => (
  <Popover.Portal>
    <Popover.Content
      key={options.length > 0 ? 'list' : 'problem'}
      id={id}
      role={options.length > 0 ? 'listbox' : 'alert'}
      aria-label={options.length > 0 ? texts.suggestions : undefined}
      className={classes(controls.popup, options.length > 0 ? styles.list : styles.problem)}
      align="start"
      sideOffset={4}
      onOpenAutoFocus={keepFocus}
      onCloseAutoFocus={keepFocus}
      onMouseDown={keepFocus}
    >
      {options.length === 0 && problem}
      {options.map((option, index) => (
        <div
          key={`${option.label} ${option.example}`}
          id={`${id}-${index}`}
          ref={index === activeIndex ? scrollIntoView : undefined}
          role="option"
          aria-selected={index === activeIndex}
          data-selected={index === activeIndex}
          className={controls.item}
          onClick={() => onAccept(option)}
        >
          <span className="cut">{option.label}</span>
          <span className={classes(controls.itemHint, 'cut')}>{option.example}</span>
          {index === findIndexForTab(activeIndex) && <kbd aria-hidden>{option.run === undefined ? 'Tab' : 'Enter'}</kbd>}
        </div>
      ))}
    </Popover.Content>
  </Popover.Portal>
)

/**
 * The right end of the box, with the caller's `children` and the buttons. A click beside them puts the caret at the end of the query,
 * since that space looks like part of the input.
 */
function BoxTools({
  value,
  onChange,
  onClear,
  children,
  input,
}: QueryBoxProps & { readonly input: RefObject<HTMLTextAreaElement | null> }) {
  const focusInput = (event: MouseEvent) => {
    if (event.target !== event.currentTarget) return
    event.preventDefault()
    input.current?.focus()
    input.current?.setSelectionRange(value.text.length, value.text.length)
  }
  // The children come and go while the user types. A minimum width keeps the query from wrapping differently each time.
  const reservesWidth = children !== undefined && value.text !== ''
  return (
    <div role="presentation" className={classes(styles.tools, reservesWidth && styles.reserved)} onMouseDown={focusInput}>
      {children}
      <IconButton
        label={texts.matchCase}
        isPressed={value.caseSensitive}
        onMouseDown={keepFocus}
        onClick={() => onChange({ ...value, caseSensitive: !value.caseSensitive })}
      >
        <CaseSensitive aria-hidden />
      </IconButton>
      <SyntaxHelp />
      {onClear !== undefined && value.text !== '' && (
        <IconButton label={texts.clear} onMouseDown={keepFocus} onClick={onClear}>
          <X aria-hidden />
        </IconButton>
      )}
    </div>
  )
}

const SyntaxHelp = memo(function SyntaxHelp() {
  return (
    <Popover.Root>
      <Popover.Trigger asChild>
        <IconButton label={texts.help}>
          <CircleHelp aria-hidden />
        </IconButton>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content className={classes(controls.popup, styles.help)} align="end" sideOffset={7} aria-label={texts.help}>
          <dl>
            {texts.examples.map(([query, meaning]) => (
              <div key={query}>
                <dt>{query}</dt>
                <dd>{meaning}</dd>
              </div>
            ))}
          </dl>
          <p className="muted">{texts.keys}</p>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
})
