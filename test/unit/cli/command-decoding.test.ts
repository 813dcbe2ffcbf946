import { existsSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { commandDecoders, describeHint } from '../../../src-main/cli/own/records/command-decoding.ts'
import { writeDecoderFiles } from '../../helpers/data/decoder-files.ts'

const leavingTrace = `require('node:fs').writeFileSync(__filename + '.ran', ''); exports.decode = bytes => bytes.length`

const withSaved = (decoders: readonly object[]) =>
  commandDecoders(
    { registry: null, glue: undefined, local: undefined, settingsFolders: ['data'] },
    { readFile: () => Buffer.from(JSON.stringify({ version: 1, decoders })) },
  )

const source = { topic: 't', client: {} as KafkaClient }

it('runs a decoder file that the user named, but never treats a decoder name as a path', () => {
  const path = writeDecoderFiles({ 'size.cjs': leavingTrace })
  const decoders = withSaved([])
  for (const choice of [path, `custom:${path}`, `base64>custom:${path}`, 'custom:size'])
    expect(() => decoders.decoding(source, 'auto', choice)).toThrow('there is no decoder')
  expect(existsSync(`${path}.ran`)).toBe(false)
  expect(decoders.addFile(path)).toBe('custom:size')
  expect(decoders.decoding(source, 'custom:size').compact('key', Uint8Array.of(1, 2))).toBe('2')
})

it('offers the decoders that were added in the UI, and loads each one lazily', () => {
  const path = writeDecoderFiles({ 'size.cjs': leavingTrace })
  const decoders = withSaved([{ name: 'size', path }])
  decoders.decoding(source).compact('value', Uint8Array.of(1))
  expect(existsSync(`${path}.ran`)).toBe(false)
  decoders.decoding(source, 'auto', 'skip-1>custom:size')
  expect(existsSync(`${path}.ran`)).toBe(true)
})

it('names the option that acts on a hint, quoted for a shell', () => {
  const hint = { part: 'key', text: 'Compressed.', current: 'hex', choices: ['gunzip>auto'] } as const
  expect(describeHint(hint, 'flag')).toBe("Compressed. Try --key-decoder 'gunzip>auto'")
  expect(describeHint(hint, 'argument')).toBe('Compressed. Try keyDecoder gunzip>auto')
})
