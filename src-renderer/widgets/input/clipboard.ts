import { texts } from '../texts.ts'
import { showToast } from '../dialogs/toasts.ts'

const words = texts.clipboard

/** Copies text and shows a message about success or failure. */
export async function copyText(text: string, what: string = words.copied): Promise<void> {
  try {
    await navigator.clipboard.writeText(text)
    showToast({ level: 'info', title: what, detail: '' })
  } catch {
    showToast({ level: 'error', title: words.notCopied, detail: words.notAllowed })
  }
}
