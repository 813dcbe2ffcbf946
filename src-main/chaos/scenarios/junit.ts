// Formats the results of scenarios as JUnit XML. The outcome `met` means passed, `missed` failed, and `unknown` inconclusive.
import { markdownOf, type Report, type SuiteReport } from './report.ts'

/**
 * XML 1.0 forbids nearly all of these characters, even as references. The first class matches every control character except the line
 * feed. The second matches lone surrogates, U+FFFE and U+FFFF.
 */
const invalidXmlCharacters = /[^\n\P{Cc}]|[\p{Cs}\ufffe\uffff]/gu

const escapeXml = (text: string): string =>
  text.replace(invalidXmlCharacters, ' ').replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`)

const formatSeconds = (ms: number): string => (ms / 1_000).toFixed(3)
const formatCaseStartTag = (name: string, ms: number): string =>
  `    <testcase classname="brokerbench.scenario" name="${escapeXml(name)}" time="${formatSeconds(ms)}">`

/** An inconclusive scenario is an error rather than skipped, because CI systems show skipped tests as green. */
function formatCase(report: Report): string {
  const { name, title, outcome, headline, elapsedMs } = report
  const message = `message="${escapeXml(`${headline.first} ${headline.second}`)}"`
  const startTag = formatCaseStartTag(name ?? title, elapsedMs)
  const details = escapeXml(markdownOf(report))
  if (outcome === 'met') return `${startTag}<system-out>${details}</system-out></testcase>`
  const element = outcome === 'missed' ? 'failure' : 'error'
  return `${startTag}<${element} ${message}>${details}</${element}></testcase>`
}

/** One test case for each scenario. */
export function formatJunitReport({ scenarios, notRun, skipped }: SuiteReport): string {
  const count = (outcome: Report['outcome']) => scenarios.filter(it => it.outcome === outcome).length
  const time = formatSeconds(scenarios.reduce((sum, it) => sum + it.elapsedMs, 0))
  const testCount = scenarios.length + notRun.length + skipped.length
  const errorCount = count('unknown') + notRun.length
  const totals = `tests="${testCount}" failures="${count('missed')}" errors="${errorCount}" time="${time}"`
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals}>`,
    `  <testsuite name="brokerbench scenario" ${totals}>`,
    ...scenarios.map(formatCase),
    ...notRun.map(name => `${formatCaseStartTag(name, 0)}<error message="The scenario was not run."/></testcase>`),
    ...skipped.map(({ name, reason }) => `${formatCaseStartTag(name, 0)}<skipped message="${escapeXml(reason)}"/></testcase>`),
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n')
}
