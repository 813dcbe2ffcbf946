import { existsSync } from 'node:fs'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** Matches `file:/` or `file:///`, unless another slash or a drive such as `C:` follows. */
const rootWithoutDrive = /^file:(\/\/)?\/(?!\/|[a-z](:|%3A))/i
/** A URL parser would interpret or drop these: `%`, `#`, `?`, a tab, and a trailing space. */
const specialCharacters = /[%#?\t]| $/g

/**
 * Returns the path of a `file:` URL. People and scripts often put `file:` before a path without encoding it, so `#`, `?` and `%` are
 * taken literally if that names a file, or if the text is not a valid URL.
 */
export function parseFileUrl(text: string): string {
  // On Windows, Node rejects a URL without a drive, so the root of the current drive is inserted.
  const url = text.replace(rootWithoutDrive, () => pathToFileURL('/').href)
  const literalPath = fileURLToPath(url.replace(specialCharacters, encodeURIComponent))
  try {
    return existsSync(literalPath) ? literalPath : fileURLToPath(url)
  } catch {
    return literalPath
  }
}
