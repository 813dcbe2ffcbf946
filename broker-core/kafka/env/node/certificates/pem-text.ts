const blockPattern = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g
/** Headers of a key in the traditional encrypted format. Their values contain no spaces. */
const headerPattern = /(Proc-Type|DEK-Info):\s*(\S+)\s*/g

interface PemBlock {
  /** For example `CERTIFICATE`. */
  readonly label: string
  readonly text: string
}

/**
 * Returns the blocks of a PEM text in the form that OpenSSL requires. In properties files, they are often on one line, separated
 * by spaces or a literal `\n`. Text outside of the blocks is ignored.
 */
export function pemBlocks(text: string): readonly PemBlock[] {
  // Turn a literal `\n` or `\r\n` into a line break, and remove any backslash that continues a line.
  const unescapedText = text.replace(/\\r\\n|\\n/g, '\n').replace(/\\(\r?\n)/g, '$1')
  return [...unescapedText.matchAll(blockPattern)].map(([, label = '', content = '']) => {
    const headers = [...content.matchAll(headerPattern)].map(([, name, value]) => `${name}: ${value}\n`)
    const base64 = content.replace(headerPattern, '').replace(/\s+/g, '')
    // OpenSSL expects lines of 64 characters, and a blank line after any headers.
    const base64Lines = base64.replace(/.{1,64}/g, '$&\n')
    const headerSection = headers.length === 0 ? '' : `${headers.join('')}\n`
    return { label, text: `-----BEGIN ${label}-----\n${headerSection}${base64Lines}-----END ${label}-----\n` }
  })
}

/** The text in the form that OpenSSL requires. Unchanged if it contains no block. */
export function tidyPem(text: string): string {
  const blocks = pemBlocks(text)
  return blocks.length === 0 ? text : blocks.map(it => it.text).join('')
}
