import { type KeyboardEvent, type MouseEvent, type ReactNode, type RefObject, useId, useMemo, useRef, useState } from 'react'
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
  /** Called for Enter, unless the query is invalid. Without it, Enter submits the surrounding form. */
  readonly onSubmit?: () => void
  /** Adds a button that clears the search. Escape calls it too. */
  readonly onClear?: () => void
  /** Called for ↓ while no suggestions are shown. In a wrapped query, only at its end. */
  readonly onArrowDown?: () => void
  /** The records whose fields and values are suggested. */
  readonly rows?: readonly RecordRow[]
  /** The topic whose schema supplies further fields. */
  readonly source?: SchemaSource | undefined
  readonly inputRef?: RefObject<HTMLTextAreaElement | null>
  readonly className?: string | undefined
  /** Shown after the input, such as a count or a button. */
  readonly children?: ReactNode
}

/** The input for a query, with syntax highlighting, suggestions and help. It runs nothing itself. */
export function QueryBox(props: QueryBoxProps) {
  const { value, onChange, rows = [] } = props
  const id = useId()
  const ownRef = useRef<HTMLTextAreaElement>(null)
  const input = props.inputRef ?? ownRef
  const [focus, setFocus] = useState<'never-focused' | 'focused' | 'blurred'>('never-focused')
  // Finding the schema reads records, so wait until the box first gets the focus.
  const suggestions = useSuggestions(rows, focus === 'never-focused' ? undefined : props.source)
  const parsed = useMemo(() => parseQuery(value.text), [value.text])
  const problem = parsed.error ? capitalizeError(parsed.error.message) : undefined
  const isListOpen = suggestions.options.length > 0
  const accept = ({ text, caret }: Suggestion) => {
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
                onChange({ ...value, text })
                suggestions.open(text, caret)
              }}
              onKeyDown={event => handleKey(event, props, { suggestions, accept, isValid: problem === undefined })}
              onPointerDown={suggestions.close}
              onFocus={() => setFocus('focused')}
              onBlur={() => {
                setFocus('blurred')
                suggestions.close()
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

interface KeyContext {
  readonly suggestions: Suggestions
  readonly accept: (suggestion: Suggestion) => void
  readonly isValid: boolean
}

function handleKey(event: KeyboardEvent<HTMLTextAreaElement>, props: QueryBoxProps, context: KeyContext): void {
  // While an input method is composing, Enter and the arrows choose among its candidates.
  if (event.nativeEvent.isComposing) return
  const action = findSuggestionAction(event, context) ?? findInputAction(event, props, context)
  if (action === undefined) return
  event.preventDefault()
  action()
}

/** No option is active until the user moves into the list with an arrow key. */
const hasActiveOption = ({ activeIndex }: Suggestions): boolean => activeIndex >= 0

/** Tab accepts the active option, or else the first one. */
const findIndexForTab = (activeIndex: number): number => Math.max(0, activeIndex)

/** Returns what a key does to the suggestions. Keys that submit or move the caret close the list, and are then left to the input. */
function findSuggestionAction(event: KeyboardEvent<HTMLTextAreaElement>, { suggestions, accept }: KeyContext) {
  const { key, currentTarget: input } = event
  const listsAllFields = key === ' ' && event.ctrlKey
  if (listsAllFields) return () => suggestions.open(input.value, input.selectionStart, listsAllFields)
  const suggestion = suggestions.options[findIndexForTab(suggestions.activeIndex)]
  const isListClosed = suggestion === undefined
  if (isListClosed) return undefined
  if (key === 'ArrowDown') return () => suggestions.move(1)
  if (key === 'ArrowUp') return () => suggestions.move(-1)
  if (key === 'Tab' && !event.shiftKey) return () => accept(suggestion)
  if (key === 'Enter' && hasActiveOption(suggestions)) return () => accept(suggestion)
  if (key === 'Escape') return suggestions.close
  if (['Enter', 'ArrowLeft', 'ArrowRight', 'Home', 'End'].includes(key)) suggestions.close()
  return undefined
}

/** Returns what a key does in the input, or undefined to leave it to the browser. */
function findInputAction(event: KeyboardEvent<HTMLTextAreaElement>, props: QueryBoxProps, { suggestions, isValid }: KeyContext) {
  const { key, currentTarget: input } = event
  if (key === 'Enter' && !isValid) return suggestions.close
  if (key === 'Enter') return props.onSubmit ?? (() => submitForm(input))
  if (key === 'Escape' && props.value.text !== '') return props.onClear
  return key === 'ArrowDown' && !canMoveDown(input) ? props.onArrowDown : undefined
}

/** Does what Enter does in a single-line input. */
const submitForm = ({ form }: HTMLTextAreaElement): void => form?.querySelector<HTMLElement>('[type=submit]')?.click()

function canMoveDown(input: HTMLTextAreaElement): boolean {
  const isWrapped = input.clientHeight >= 2 * Number.parseFloat(getComputedStyle(input).lineHeight)
  return isWrapped && input.selectionEnd < input.value.length
}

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
          key={option.label}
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
          {index === findIndexForTab(activeIndex) && <kbd aria-hidden>Tab</kbd>}
        </div>
      ))}
    </Popover.Content>
  </Popover.Portal>
)

/** The count and the buttons. A click beside them puts the caret at the end of the query, since that space looks like part of the input. */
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

const SyntaxHelp = () => (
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
