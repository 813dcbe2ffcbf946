import type { PointerEvent } from 'react'

/** Call this on pointer down. Reports the distance dragged until the pointer is released. */
export function followDrag(
  event: PointerEvent<HTMLElement>,
  onMove: (distance: { readonly x: number; readonly y: number }) => void,
) {
  const handle = event.currentTarget
  const { clientX: startX, clientY: startY } = event
  handle.setPointerCapture(event.pointerId)
  const move = (moved: globalThis.PointerEvent) => onMove({ x: moved.clientX - startX, y: moved.clientY - startY })
  handle.addEventListener('pointermove', move)
  handle.addEventListener('pointerup', () => handle.removeEventListener('pointermove', move), { once: true })
}
