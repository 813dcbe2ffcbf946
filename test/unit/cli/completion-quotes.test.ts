import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { runCli } from '../../helpers/app/run-cli.ts'

const names = ['billing-${STAGE}-$(echo ran)', 'billing `echo ran` \\ & !x', `billing's "x"`, "billing'", 'billing!']

// `kept` is the part of the typed word that Readline does not replace.
it.skipIf(process.platform === 'win32').each([
  ['bill', '', ''],
  ['"bill', '"', '"'],
  ["'bill", "'", "'"],
  ['bi"ll', 'bi"', '"'],
  ['"bill"', '', ''],
])('bash passes on a name that it completes from %s unchanged', async (typed, kept, quote) => {
  const script = `${(await runCli(['completion', 'bash'])).stdout}
    COMP_WORDS=(brokerbench lag --group "$1") COMP_CWORD=3 names=("\${@:2}")
    brokerbench() { printf '%s\\n' "\${names[@]}"; }
    _brokerbench; printf '%s\\n' "\${COMPREPLY[@]}"`
  const runBash = (...words: string[]) =>
    execFileSync('bash', ['-c', ...words], { encoding: 'utf8' })
      .trimEnd()
      .split('\n')
  const lines = runBash(script, 'bash', typed, ...names).map(it => `${kept}${it}${it.endsWith(quote) ? '' : quote}`)
  expect(runBash(`printf '%s\\n' ${lines.join(' ')}`)).toEqual(names)
})
