import { expect, it } from 'vitest'
import { sourceFiles } from '../helpers/project/source-files.ts'

/** Lists the selectors that continue after a `:has()` to a subject without a class. */
function findBroadSelectors(css: string): string[] {
  const selectorLists = css.replaceAll(/\/\*.*?\*\//gs, '').match(/[^{};]*:has\([^{};]*(?=\{)/g) ?? []
  return selectorLists.map(list => list.trim()).filter(list => removeArguments(list).split(',').some(isBroad))
}

function removeArguments(selector: string): string {
  const shortened = selector
    .replaceAll(/\[[^\]]*\]/g, '')
    .replaceAll(/\([^()]*\)/g, text => (text.includes(':has') ? ':has' : ''))
  return shortened === selector ? selector : removeArguments(shortened)
}

function isBroad(selector: string): boolean {
  const compounds = selector.trimStart().split(/\s*[>+~]\s*|\s+/)
  return compounds.slice(0, -1).some(compound => compound.includes(':has')) && compounds.at(-1)?.includes('.') === false
}

it.each([
  ['.split:has(> [data-maximized="true"]) > * {}', 1],
  ['.a, .bar:has(> .title) > [role="tablist"] {}', 1],
  ['.plots:has(+ .elapsed) i {}', 1],
  ['.content:has(.headers, .both) ~ .facts {}', 0],
  ['.list [role="row"]:has(input:not(:checked)) {}', 0],
])('classifies %s', (css, count) => {
  expect(findBroadSelectors(css)).toHaveLength(count)
})

// Chromium pools what follows any `:has()`, and restyles all of it below every element whose own `:has()` may have changed.
it('a selector that continues after :has() ends in a class', () => {
  const found = sourceFiles(['src-renderer'], /\.css$/).flatMap(({ path, text }) =>
    findBroadSelectors(text).map(it => `${path}: ${it}`),
  )
  expect(found).toEqual([])
})
