import { existsSync } from 'node:fs'
import { fileURLToPath, pathToFileURL } from 'node:url'

/**
 * Returns the path of a `file:` URL. People and scripts often put `file:` before a path without encoding it, so `#`, `?` and `%` are
 * taken literally if that names a file, or if the text is not a valid URL.
 */
export function parseFileUrl(text: string): string {
  // On Windows, Node rejects a URL without a drive. As with a path, that means the current drive.
  const url = text.replace(/^file:(\/\/)?\/(?!\/|[a-z](:|%3A))/i, () => pathToFileURL('/').href)
  const literal = fileURLToPath(url.replace(/[%#?\t]| $/g, encodeURIComponent))
  try {
    return existsSync(literal) ? literal : fileURLToPath(url)
  } catch {
    return literal
  }
}
