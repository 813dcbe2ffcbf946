import type { KeyboardEvent } from 'react'

/** Moves the focus between the buttons of a group with the arrow keys, Home and End, so that the group needs only one tab stop. */
export function moveFocus(event: KeyboardEvent<HTMLElement>, direction: 'horizontal' | 'vertical', selector = 'button'): void {
  const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>(selector)]
  const currentIndex = buttons.indexOf(event.target as HTMLElement)
  const [back, forward] = direction === 'horizontal' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown']
  const indexByKey = { [back]: currentIndex - 1, [forward]: currentIndex + 1, Home: 0, End: buttons.length - 1 }
  const nextIndex = indexByKey[event.key]
  if (currentIndex === -1 || nextIndex === undefined) return
  event.preventDefault()
  buttons[nextIndex]?.focus()
}
