import type { KeyboardEvent } from 'react'

/** Moves the focus between the buttons of a group with the arrow keys, Home and End, so that the group needs only one tab stop. */
export function moveFocus(event: KeyboardEvent<HTMLElement>, direction: 'horizontal' | 'vertical', selector = 'button'): void {
  const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>(selector)]
  const at = buttons.indexOf(event.target as HTMLElement)
  const [back, forward] = direction === 'horizontal' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown']
  const next = { [back]: at - 1, [forward]: at + 1, Home: 0, End: buttons.length - 1 }[event.key]
  if (at === -1 || next === undefined) return
  event.preventDefault()
  buttons[next]?.focus()
}
