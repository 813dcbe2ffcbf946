// Builds the script that the manual's pages and the palette load for their first search. It is a classic script, because a `file:` page
// can neither fetch JSON nor import a module. It sets `manualSearch` to a promise of the search function.
import MiniSearch from 'minisearch'
import { toOutputPath } from './render-page.mjs'
import { indexOptions } from './search-engine.mjs'

const miniSearchFile = 'node_modules/minisearch/dist/umd/index.js'
const stemmerFile = 'node_modules/stemmer/index.js'
const licenseFiles = { minisearch: 'LICENSE.txt', stemmer: 'license' }
export const searchPackages = Object.keys(licenseFiles)
export const libraryFiles = [miniSearchFile, stemmerFile]
/** The script has these in one scope, without their imports and exports. */
const inlinedModules = [stemmerFile, 'packaging/manual/search-words.mjs', 'packaging/manual/search-engine.mjs']

/** In the format of the bundler's `licenses.md`. `read` returns the text of a project file. */
export function renderSearchLicense(read) {
  const render = name => {
    const { version, license } = JSON.parse(read(`node_modules/${name}/package.json`))
    return `\n## ${name} - ${version} (${license})\n\n${read(`node_modules/${name}/${licenseFiles[name]}`)}`
  }
  return searchPackages.map(render).join('')
}

/** `pages` maps each source file to the result of `renderPage`. */
export function renderSearchScript(pages, read) {
  const sections = [...pages].flatMap(([source, page]) => splitPage(source, page))
  const index = new MiniSearch(indexOptions)
  index.addAll(sections.map((section, id) => ({ ...section, id })))
  return `/*${renderSearchLicense(read)}*/
${read(miniSearchFile).replace(/^\/\/# sourceMappingURL.*/m, '')}
globalThis.manualSearch = (async () => {
${inlinedModules.map(file => read(file).replace(/^export |^import .*/gm, '')).join('\n')}
const sections = ${JSON.stringify(sections)}
const index = await MiniSearch.loadJSONAsync(${JSON.stringify(JSON.stringify(index))}, indexOptions)
return (query, limit) => searchSections(index, sections, query, limit)
})()
`
}

/** Instructions rank above the reference, and both rank far above internals and release notes. */
function weighPage(source) {
  if (/^docs\/(guides|getting-started)\//.test(source)) return 1
  return source.startsWith('docs/reference/') ? 0.7 : 0.2
}

const findingRowPattern = /<tr>\s*<td><code id="finding-[^]*?<\/tr>/g
const findingPattern = /<code id="(finding-[^"]*)">(.*?)<\/code>(?=([^]*))/g
const sectionPattern = /<h\d id="([^"]*)">([^]*?)<\/h\d>([^]*?)(?=<h\d id=|$)/g

/** Each heading starts a section. A finding's table row has an anchor too, so it is a section of its own. */
function splitPage(source, { title, body }) {
  const headed = body.replace(findingRowPattern, '').matchAll(sectionPattern)
  const findings = (body.match(findingRowPattern) ?? []).flatMap(row => [...row.matchAll(findingPattern)])
  return [...headed, ...findings].map(([, anchor, heading, html]) => ({
    link: `${toOutputPath(source)}#${anchor}`,
    page: toText(title),
    heading: toText(heading),
    text: toText(html),
    weight: weighPage(source),
  }))
}

const entities = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#39;': "'", '&nbsp;': ' ' }

const toText = html =>
  html
    .replace(/<\/td>|<br>/g, ' · ')
    .replace(/<thead>[^]*?<\/thead>|<[^>]*>/g, '')
    .replace(/&#?\w+;/g, entity => entities[entity] ?? entity)
    .replace(/\s+/g, ' ')
    .replace(/( ·)+/g, ' ·')
    .replace(/^[ ·,]+|[ ·]+$/g, '')
