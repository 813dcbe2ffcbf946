import { useEffect } from 'react'

/**
 * Lets people drop a file wherever they can choose one: it goes to the nearest file input of the same dialog or page. Elsewhere a drop does
 * nothing, where the browser would leave the workbench to show the file.
 */
export function useDroppedFiles(): void {
  useEffect(() => {
    const listen = (event: DragEvent) => {
      const { dataTransfer } = event
      if (event.defaultPrevented || dataTransfer?.types.includes('Files') !== true) return
      event.preventDefault()
      const input = nearestInput(event.target instanceof Element ? event.target : null)
      dataTransfer.dropEffect = input === null ? 'none' : 'copy'
      if (event.type !== 'drop' || input === null) return
      input.files = dataTransfer.files
      input.dispatchEvent(new Event('change', { bubbles: true }))
    }
    const listening = new AbortController()
    for (const type of ['dragover', 'drop'] as const) window.addEventListener(type, listen, { signal: listening.signal })
    return () => listening.abort()
  }, [])
}

function nearestInput(from: Element | null): HTMLInputElement | null {
  const frame = from?.closest('[role=dialog], [role=tabpanel]')
  for (let at = from; at !== null && frame?.contains(at) === true; at = at.parentElement) {
    const input = at.querySelector<HTMLInputElement>('input[type=file]')
    if (input !== null) return input
  }
  return null
}
