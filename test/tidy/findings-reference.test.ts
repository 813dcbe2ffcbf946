// `npx vitest run findings-reference --update` rewrites the parts of the reference that come from the catalogue.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import {
  type FindingKind,
  findFindingKind,
  findingCatalogue,
  findingIds,
  findingRoles,
  replacedRoles,
} from '../../src-main/contract/finding-catalogue.ts'
import { everydayQuestions } from '../../src-main/contract/views/explanations.ts'
import { projectFolder } from '../helpers/project/source-files.ts'

const path = join(projectFolder, 'docs/reference/findings.md')
const reference = readFileSync(path, 'utf8')
const findingRow = /^\| `([^`]+)` \|(?:[^|\n]*\|){2}/gm

const endTexts: Readonly<Record<FindingKind['ends'], string>> = {
  episode: 'until caught up',
  state: 'while it lasts',
  window: 'while it recurs',
  success: 'until a success',
  expiry: 'for five minutes',
}

function describeKind({ levels, ends, pastTense }: FindingKind): string {
  const outlastsEnd = pastTense !== undefined && ends !== 'episode'
  return `${levels.join(' or ')} | ${endTexts[ends]}${outlastsEnd ? `, then ${endTexts.episode}` : ''}`
}

const listIds = (matches: (kind: FindingKind) => boolean): string =>
  findingIds
    .filter(id => matches(findingCatalogue[id]))
    .map(id => `\`${id}\``)
    .join(', ')

const toRows = (rows: readonly string[][]): string =>
  rows
    .filter(cells => cells.at(-1) !== '')
    .map(cells => `| ${cells.join(' | ')} |\n`)
    .join('')

it('findings.md has exactly one row for each finding, which the finding links to', () => {
  expect([...reference.matchAll(findingRow)].map(([, id]) => id ?? '').sort()).toEqual(findingIds)
})

it('findings.md says what the catalogue says', async () => {
  const roles = findingRoles
    .filter(role => replacedRoles[role].length > 0 || role === 'symptom')
    .map(role => [role, replacedRoles[role].join(', '), listIds(it => it.role === role)])
  const questions = everydayQuestions.map(question => [
    question.replaceAll('-', ' '),
    listIds(it => it.answers.includes(question)),
  ])
  const generated = reference
    .replace(/(?<=^\| role \| replaces .*\n.*\n)(?:\|.*\n)*/m, toRows(roles))
    .replace(/(?<=^\| why \| findings .*\n.*\n)(?:\|.*\n)*/m, toRows(questions))
    .replace(findingRow, (row, id: string) => {
      const kind = findFindingKind(id)
      return kind ? `| \`${id}\` | ${describeKind(kind)} |` : row
    })
  await expect(generated).toMatchFileSnapshot(path)
})

it('findings.md explains each end', () => {
  expect(Object.values(endTexts).filter(text => !reference.includes(`\n| ${text} |`))).toEqual([])
})
