// Formats a benchmark's figures as its section of docs/reference/performance.md, and replaces that section.

/** @typedef {import('./benchmark.d.ts').Table} Table */

/**
 * A plain number goes in the column of its side. A row can name its own columns instead.
 * @param {ReadonlyMap<string, Table>} sides Our figures come first.
 * @param {readonly string[]} [omittedRows] The labels of rows to leave out.
 */
export function formatTable(sides, omittedRows = []) {
  const [ourName] = sides.keys()
  const rows = new Map()
  for (const [side, figures] of sides)
    for (const [label, row] of Object.entries(figures)) {
      const nameCell = ([column, value]) => [side === ourName ? column : `${column}, ${side}`, value]
      const cells = typeof row === 'object' ? Object.fromEntries(Object.entries(row).map(nameCell)) : { [side]: row }
      rows.set(label, { ...rows.get(label), ...cells })
    }
  for (const label of omittedRows) rows.delete(label)
  const columns = [...new Set([...rows.values()].flatMap(Object.keys))]
  const formatRow = ([label, cells]) => {
    const texts = columns.map(column => (column in cells ? formatNumber(cells[column], label) : '–'))
    return `| ${[label.replaceAll('|', '\\|'), ...texts].join(' | ')} |`
  }
  return [`| | ${columns.join(' | ')} |`, `|---|${'---|'.repeat(columns.length)}`, ...[...rows].map(formatRow)].join('\n')
}

/** Further digits would only show noise. */
function formatNumber(value, label) {
  if (!Number.isFinite(value)) throw new Error(`"${label}" is ${value}, not a figure`)
  return value.toLocaleString('en-US', { maximumSignificantDigits: Math.abs(value) < 100 ? 2 : 3 })
}

/**
 * Replaces what is between `<!-- NAME -->` and `<!-- /NAME -->`.
 * @param {string} page
 * @param {string} name
 * @param {string} section
 */
export function replaceSection(page, name, section) {
  const opening = `<!-- ${name} -->\n`
  const closing = `<!-- /${name} -->`
  const start = page.indexOf(opening)
  const end = page.indexOf(closing, start)
  if (start < 0 || end < 0) throw new Error(`The page needs the lines ${opening.trim()} and ${closing}`)
  return `${page.slice(0, start)}${opening}${section}\n${page.slice(end)}`
}
