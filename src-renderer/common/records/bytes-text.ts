import { isJson } from '../../../src-main/shared/json/json-scanner.ts'
import type { DraftText } from './produce-draft.ts'

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The text of the bytes, or undefined if they are not valid UTF-8. */
export function exactText(bytes: Uint8Array): string | undefined {
  try {
    return utf8.decode(bytes)
  } catch {
    return undefined
  }
}

export const hexOf = (bytes: Uint8Array): string => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')

/** A multiple of 3, so that no chunk but the last ends in Base64 padding. */
const chunkBytes = 24_576

/** Encodes in chunks, because a function call cannot take a million arguments. */
export function base64Of(bytes: Uint8Array): string {
  const pieces: string[] = []
  for (let at = 0; at < bytes.length; at += chunkBytes)
    pieces.push(btoa(String.fromCharCode(...bytes.subarray(at, at + chunkBytes))))
  return pieces.join('')
}

/**
 * Converts bytes into a draft: text for an input field of the produce form, and the encoding that turns it back into exactly these bytes.
 * Input fields normalise line breaks and drop control characters, so text that contains them is shown as Base64.
 */
export function draftText(bytes: Uint8Array): DraftText {
  const text = exactText(bytes)
  if (text === undefined || isAlteredByInput(text)) return { encoding: 'base64', text: base64Of(bytes) }
  return { encoding: isJsonDocument(text) ? 'json' : 'text', text }
}

/** Converts a draft to Base64 if an input field would alter its text. */
export function editableDraft(draft: DraftText): DraftText {
  const isText = draft.encoding === 'text' || draft.encoding === 'json'
  return isText && isAlteredByInput(draft.text)
    ? { encoding: 'base64', text: base64Of(new TextEncoder().encode(draft.text)) }
    : draft
}

/** Looks for control characters other than tab and line feed, for Unicode's line and paragraph separators, and for a byte order mark. */
function isAlteredByInput(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- the expression looks for control characters
  return /[\u0000-\u0008\u000B-\u001F\u007F\u2028\u2029\uFEFF]/.test(text)
}

/** Whether the text is a JSON object or array. */
export const isJsonDocument = (text: string): boolean => /^\s*[{[]/.test(text) && isJson(text)

export const crcText = (crc: number): string => `0x${crc.toString(16).padStart(8, '0')}`
