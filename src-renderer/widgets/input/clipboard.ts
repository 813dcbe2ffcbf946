import { texts } from '../texts.ts'
import { toast } from '../dialogs/toasts.ts'

const words = texts.clipboard

/** Copies text and shows a message about success or failure. */
export async function copyText(text: string, what: string = words.copied): Promise<void> {
  try {
    await navigator.clipboard.writeText(text)
    toast({ level: 'info', title: what, detail: '' })
  } catch {
    toast({ level: 'error', title: words.notCopied, detail: words.notAllowed })
  }
}
