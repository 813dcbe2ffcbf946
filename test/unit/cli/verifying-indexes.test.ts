import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { unpackRecording } from '../../helpers/data/recorded-directories.ts'
import { runCli } from '../../helpers/app/run-cli.ts'

const recording = unpackRecording('kafka')
afterAll(() => recording.remove())

/** Returns the path, without its suffix, of a segment that Kafka wrote. Its time index has entries for the offsets 103 and 107. */
function copySegment(): string {
  const folder = join(mkdtempSync(`${recording.clean}-`), 'orders-1')
  cpSync(join(recording.clean, 'orders-1'), folder, { recursive: true })
  return join(folder, '00000000000000000101')
}

const verify = (path: string) => runCli(['dump-log', '--verify-index-only', '--files', path])

/** The expected lines are those of Kafka 4.4.0 for the same files. */
it.each<[string, (index: Buffer) => void, readonly string[]]>([
  ['no damage', () => {}, []],
  [
    'a wrong timestamp',
    index => index.writeBigInt64BE(5n, 12),
    [
      'Found timestamp mismatch in :PATH',
      '  Index timestamp: 5, log timestamp: 1795895003720',
      'Found out of order timestamp in :PATH',
      '  Index timestamp: 5, Previously indexed timestamp: 1795895003656',
    ],
  ],
  [
    'the offset of another batch',
    index => index.writeInt32BE(1, 8),
    ['Found timestamp mismatch in :PATH', '  Index timestamp: 1795895003656, log timestamp: 1700000420000'],
  ],
  [
    'an offset beyond the segment',
    index => index.writeInt32BE(900, 20),
    ['The following indexed offsets are not found in :PATH', 'Indexed offset: 1001, found log offset: -1'],
  ],
])('dump-log verifies a time index with %s', async (_damage, applyDamage, expectedLines) => {
  const path = `${copySegment()}.timeindex`
  const index = readFileSync(path)
  applyDamage(index)
  writeFileSync(path, index)
  const { stderr } = await verify(path)
  expect(stderr.replaceAll(path, 'PATH')).toBe(expectedLines.map(line => `${line}\n`).join(''))
})

it.each(['index', 'timeindex'])('dump-log prints a .%s file without its segment, but does not verify it', async suffix => {
  const segment = copySegment()
  rmSync(`${segment}.log`)
  const path = `${segment}.${suffix}`
  expect(await verify(path)).toMatchObject({ status: 1, stderr: expect.stringContaining(`${segment}.log is missing`) })
  expect(await runCli(['dump-log', '--files', path])).toMatchObject({ status: 0, stderr: '' })
})
