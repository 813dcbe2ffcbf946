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

/** Encodes in chunks, because a function call cannot take a million arguments. */
export function base64Of(bytes: Uint8Array): string {
  const pieces: string[] = []
  for (let at = 0; at < bytes.length; at += 24_576) pieces.push(btoa(String.fromCharCode(...bytes.subarray(at, at + 24_576))))
  return pieces.join('')
}

/**
 * Returns text for an input field that round-trips to exactly these bytes. Inputs normalise line breaks and drop control characters, so
 * text that contains them is shown as Base64.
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

function isAlteredByInput(text: string): boolean {
  // oxlint-disable-next-line no-control-regex -- the expression looks for control characters
  return /[\u0000-\u0008\u000B-\u001F\u007F\u2028\u2029\uFEFF]/.test(text)
}

export const isJsonDocument = (text: string): boolean => /^\s*[{[]/.test(text) && isJson(text)

export const crcText = (crc: number): string => `0x${crc.toString(16).padStart(8, '0')}`
