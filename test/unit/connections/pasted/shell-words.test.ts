import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'
import { splitScript } from '../../../../src-main/connections/pasted/formats/shell-words.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { skipOnWindows } from '../../../helpers/system/platform.ts'

const paste = (text: string) => readConnection(text, () => Promise.reject(new Error('no files')))
const joined = (pieces: readonly string[]) => fc.array(fc.constantFrom(...pieces), { maxLength: 4 }).map(some => some.join(''))
const special = [';', '&', '|', '<', '>', '#', ' ', '(', ')', 'a', 'é']
const piece = fc.oneof(
  fc.constantFrom('a', '-X', 'b=1', 'c#d', 'e\\\nf', 'é', '%'),
  fc.constantFrom(...special, '"', "'", '\\', '$').map(char => `\\${char}`),
  joined([...special, '"', '\\', '$a', '\n']).map(text => `'${text}'`),
  joined([...special, "'", '\\"', '\\\\', '\\$', '\\a', '\\\n', '\n']).map(text => `"${text}"`),
  joined([...special, '"', "\\'", '\\\\', '\\n', '\\x41', '\\101', '\\xc3\\xa9', '\\q', '\\e']).map(text => `$'${text}'`),
)
const word = fc.array(piece, { minLength: 1, maxLength: 3 }).map(pieces => pieces.join(''))
const gap = fc.constantFrom(' ', '\t', ' \\\n  ', ' 2>/dev/null ', '</dev/null ', ' 2>&1 ', ' <<< word ')
const command = fc.array(fc.tuple(gap, word), { maxLength: 4 }).map(words => `show${words.flat().join('')}`)
const separator = fc.constantFrom(';', ' ; ', '&&', ' &&\n', '\n', " # it's; a comment\n", '|cat;')
const script = fc.array(fc.tuple(command, separator), { minLength: 1, maxLength: 3 }).map(parts => `${parts.flat().join('')}show`)

it('splits a script into the words that bash passes to its commands', () => {
  skipOnWindows('Windows has no bash')
  const scripts = fc.sample(script, { numRuns: bulk(60, 300), seed: 78 })
  const show = String.raw`show() { for word; do printf '%s\1' "$word"; done; printf '\2'; }`
  const output = execFileSync('bash', ['-c', `${show}; for script; do eval "$script"; printf '\\3'; done`, 'bash', ...scripts])
  const expected = output.toString().split('\u0003')
  for (const [at, text] of scripts.entries()) {
    const shown = splitScript(text).commands.filter(([program]) => program?.text === 'show')
    const actual = shown.map(([, ...words]) => `${words.map(it => `${it.text}\u0001`).join('')}\u0002`).join('')
    expect({ text, words: actual }).toEqual({ text, words: expected[at] })
  }
})

const kcat = 'kcat -b b:1 -X security.protocol=SASL_SSL -X'

it.each([
  [`${kcat} sasl.password=plum42; echo done`, 'plum42'],
  [`${kcat} sasl.password=plum42|jq .`, 'plum42'],
  [`${kcat} sasl.password=plum42>out.txt`, 'plum42'],
  [String.raw`${kcat} 'sasl.password=plum42\' -X 'client.id=probe'`, 'plum42\\'],
  [`$ ${kcat} acks=1 \\\n> -X sasl.password=plum42`, 'plum42'],
  [`${kcat} acks=1\n  -X sasl.password=plum42`, 'plum42'],
  [`echo start; OUT=$(${kcat} sasl.password=plum42)`, 'plum42'],
  [`export PW=plum42; ${kcat} sasl.password=$PW`, 'plum42'],
  [String.raw`export KAFKA_BROKERS=b:1; export KAFKA_SSL=true; export KAFKA_PASSWORD='it'\''s'`, "it's"],
  [`${kcat} acks=1 ^\n  -X sasl.password=a;b\\c^&d`, 'a;b\\c&d'],
  [`C:\\kafka>${kcat} "sasl.password=a&b"`, 'a&b'],
  [`${kcat.replace('kcat', 'kcat.exe')} sasl.password=a;b^c`, 'a;b^c'],
  [`${kcat} acks=1 \`\n  -X 'sasl.password=it''s' \`\n  -L`, "it's"],
  [`PS C:\\> & ${kcat} "sasl.password=a\`$b\\c"; echo done`, 'a$b\\c'],
])('reads the password in %j', async (text, password) => {
  expect(await paste(text)).toMatchObject({ bootstrap: ['b:1'], secrets: { password }, problems: [] })
})

it.each(['$PW', '$(vault read -b x)', '"$(cat "a b")"', 'pa$$word', '<your password>', '{{ pw }}', '$env:PW', '%PW%'])(
  'reports %s instead of taking it as the password',
  async value => {
    const { bootstrap, secrets, problems } = await paste(`kcat -X sasl.password=${value} -b b:1`)
    expect([bootstrap, secrets, problems]).toEqual([['b:1'], {}, [expect.stringMatching(/placeholder or variable/)]])
  },
)

it.each([
  ['sasl.password=a;b', /“;” ends the command/],
  ["'sasl.password=a", /never closed/],
])('warns about %s', async (argument, warning) => {
  expect((await paste(`${kcat} ${argument}`)).problems).toEqual([expect.stringMatching(warning)])
})
