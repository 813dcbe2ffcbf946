import { withoutControls, withoutControlsInLines, withoutNonAsciiControls } from '../../shared/text/shell-text.ts'
import type { CommandIo } from './io.ts'

/**
 * Escapes the control characters in all output of a command. A string keeps only its line feeds and tabs, and an error line not even
 * those. Bytes are data, and keep all ASCII controls. They must be UTF-8 that ends with a whole character.
 */
export function escapeOutput(io: CommandIo): CommandIo {
  const write: CommandIo['write'] = data => io.write(typeof data === 'string' ? withoutControlsInLines(data) : escapeBytes(data))
  const printError: CommandIo['printError'] = line => io.printError(withoutControls(line))
  // Spreading `io` would run its `signal` getter, which installs signal handlers.
  return Object.create(io, { write: { value: write }, printError: { value: printError } }) as CommandIo
}

/** Joins lines for standard output. Once they are joined, a line feed in a name could not be told from the end of a line. */
export const joinLines = (lines: readonly string[]): string => lines.map(line => `${withoutControls(line)}\n`).join('')

function escapeBytes(bytes: Uint8Array): Uint8Array | string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return mayHaveControl(buffer) ? withoutNonAsciiControls(buffer.toString()) : bytes
}

/** Looks for the first bytes of those controls, which is many times faster than decoding the output. */
function mayHaveControl(buffer: Buffer): boolean {
  // C2 starts U+0080 to U+00BF, and E2 starts U+2000 to U+2FFF. Each further byte adds six bits.
  const readBits = (at: number) => (buffer[at] ?? 0) & 0x3f
  for (let at = buffer.indexOf(0xc2); at >= 0; at = buffer.indexOf(0xc2, at + 1)) if (0x80 + readBits(at + 1) <= 0x9f) return true
  for (let at = buffer.indexOf(0xe2); at >= 0; at = buffer.indexOf(0xe2, at + 1)) {
    const code = 0x2000 + (readBits(at + 1) << 6) + readBits(at + 2)
    if ((code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069)) return true
  }
  return false
}
