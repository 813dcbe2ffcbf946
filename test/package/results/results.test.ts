// Catches a changed result, such as another guess at a format. To accept one: `npx vitest run --project package results --update`.
import { expect, it } from 'vitest'
import { projectFolder } from '../../helpers/project/source-files.ts'
import { runAwkwardPrograms } from './awkward-programs.ts'
import { runResultPrograms } from './result-programs.ts'

/** A terminal would hide or obey them. */
const escapeControls = (text: string): string =>
  text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, character => `\\u{${character.codePointAt(0)?.toString(16)}}`)

it('the programs give the results in results.txt. After --update, review the diff, and add an upgrade step if users must act', async () => {
  const built = { folder: projectFolder, node: process.execPath, env: process.env }
  const [results, awkward] = await Promise.all([runResultPrograms(built), runAwkwardPrograms(built)])
  const lines = [
    ...Object.entries(results).map(([name, result]) => `${name} = ${JSON.stringify(result)}`),
    ...Object.entries(awkward).flatMap(([name, rows]) => Object.entries(rows).map(([row, text]) => `${name} [${row}] = ${text}`)),
  ]
  await expect(`${lines.map(escapeControls).join('\n')}\n`).toMatchFileSnapshot('results.txt')
})
