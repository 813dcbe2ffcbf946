import { expect, it } from 'vitest'
import { runCommand } from '../../../src-main/cli/run-command.ts'
import { escapeOutput } from '../../../src-main/cli/shell/escaped-io.ts'
import type { CommandIo } from '../../../src-main/cli/shell/io.ts'

function captureOutput() {
  const printed: string[] = []
  const print = (data: string | Uint8Array) => void printed.push(Buffer.from(data).toString())
  const io: Partial<CommandIo> = { write: data => Promise.resolve(print(data)), printError: print, environment: () => undefined }
  return { printed, io: io as CommandIo }
}

it('escapes every C1 and bidi control as JSON would, and nothing else', async () => {
  // The three direction marks occur in ordinary Hebrew and Arabic, and override nothing.
  const controls = /(?![\u061C\u200E\u200F])[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu
  const characters = String.fromCharCode(...Array.from({ length: 0x2100 }, (_, index) => 0x80 + index))
  const print = async (text: string) => {
    const { io, printed } = captureOutput()
    const escaped = escapeOutput(io)
    await escaped.write(text)
    await escaped.write(Buffer.from(text))
    escaped.printError(text)
    return printed
  }
  for (const [control] of characters.matchAll(controls))
    for (const json of await print(JSON.stringify(`é\\${control}`)))
      expect([json.includes(control), JSON.parse(json)]).toEqual([false, `é\\${control}`])
  const others = `${characters.replace(controls, '')}😀`
  expect(await print(others)).toEqual([others, others, others])
})

it('keeps the layout of a text, and the ASCII controls of data', async () => {
  const { io, printed } = captureOutput()
  const text = 'a\t\u001b\r\n'
  await escapeOutput(io).write(text)
  await escapeOutput(io).write(Buffer.from(text))
  escapeOutput(io).printError(text)
  expect(printed).toEqual(['a\t\\u001b\\u000d\n', text, String.raw`a\u0009\u001b\u000d\u000a`])
})

it.each([
  ['browse', String.raw`a\u202eb`],
  ['console-consumer', 'a\u202eb'],
])("applies to our commands, but not to Kafka's: %s", async (name, expected) => {
  const { io, printed } = captureOutput()
  await runCommand([name, '--a\u202eb'], io)
  expect(printed.join('')).toContain(expected)
})
