// Handles the keys in the query box, which is a text area with a list of suggestions below it. The list gets each key first. A key that it
// doesn't use goes to the box, and then to the browser. For example, ↓ moves in an open list, and otherwise calls `onArrowDown`.
import type { KeyboardEvent } from 'react'
import type { Suggestion } from './complete-query.ts'
import type { Suggestions } from './use-suggestions.ts'

interface BoxState {
  /** The list is open if it has any `options`. */
  readonly suggestions: Suggestions
  /** Inserts a suggestion into the query. */
  readonly accept: (suggestion: Suggestion) => void
  readonly text: string
  /** False if the query has a syntax error. */
  readonly isValid: boolean
}

interface BoxCallbacks {
  /** Without this callback, Enter submits the surrounding form. */
  readonly onSubmit?: () => void
  readonly onClear?: () => void
  readonly onArrowDown?: () => void
}

type QueryKeyEvent = KeyboardEvent<HTMLTextAreaElement>
/** What a key does, or undefined if it is not used. */
type KeyAction = (() => void) | undefined

/** These keys submit the query or move the caret. They close the list, and then have their usual effect. */
const listClosingKeys = ['Enter', 'ArrowLeft', 'ArrowRight', 'Home', 'End']

export function handleQueryKey(event: QueryKeyEvent, state: BoxState, callbacks: BoxCallbacks): void {
  // While an input method is composing, Enter and the arrows choose among its candidates.
  if (event.nativeEvent.isComposing) return
  const listAction = findListAction(event, state)
  const isListOpen = state.suggestions.options.length > 0
  if (listAction === undefined && isListOpen && listClosingKeys.includes(event.key)) state.suggestions.close()
  const action = listAction ?? findBoxAction(event, state, callbacks)
  if (action === undefined) return
  event.preventDefault()
  action()
}

/** No option is active until the user moves into the list with an arrow key. */
export const hasActiveOption = ({ activeIndex }: Suggestions): boolean => activeIndex >= 0

/** Tab accepts the active option, or else the first one. */
export const findIndexForTab = (activeIndex: number): number => Math.max(0, activeIndex)

function findListAction(event: QueryKeyEvent, { suggestions, accept }: BoxState): KeyAction {
  const { key, currentTarget: input } = event
  // Ctrl+Space opens the list with all fields.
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
  return undefined
}

function findBoxAction(event: QueryKeyEvent, { suggestions, text, isValid }: BoxState, callbacks: BoxCallbacks): KeyAction {
  const { key, currentTarget: input } = event
  // An invalid query is not submitted. Its error is shown in place of the closed list.
  if (key === 'Enter' && !isValid) return suggestions.close
  if (key === 'Enter') return callbacks.onSubmit ?? (() => submitForm(input))
  if (key === 'Escape' && text !== '') return callbacks.onClear
  if (key === 'ArrowDown' && !canMoveCaretDown(input)) return callbacks.onArrowDown
  return undefined
}

/** Does what Enter does in a single-line input. */
const submitForm = ({ form }: HTMLTextAreaElement): void => form?.querySelector<HTMLElement>('[type=submit]')?.click()

function canMoveCaretDown(input: HTMLTextAreaElement): boolean {
  const isWrapped = input.clientHeight >= 2 * Number.parseFloat(getComputedStyle(input).lineHeight)
  return isWrapped && input.selectionEnd < input.value.length
}
