import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { decodeText } from '../../../src-main/shared/text/decode-text.ts'
import { EncodingDetector } from '../../../src-main/shared/text/encoding-detector.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'

const utf8 = (text: string) => new TextEncoder().encode(text)
const latin1 = (text: string) => Uint8Array.from(Buffer.from(text, 'latin1'))
const utf16 = (text: string, isBig = false) => {
  const bytes = Buffer.from(text, 'utf16le')
  return Uint8Array.from(isBig ? bytes.swap16() : bytes)
}
const marked = (mark: readonly number[], bytes: Uint8Array) => Uint8Array.from([...mark, ...bytes])
const refusalOf = (bytes: Uint8Array, chosen?: Parameters<typeof decodeText>[1]) => {
  try {
    return decodeText(bytes, chosen).text
  } catch (error) {
    return error instanceof FailureError ? `${error.failure.message}. ${error.failure.hint}` : error
  }
}

describe('text in files and pastes', () => {
  const text = 'key,value\nA-1,Zoë Müller – 5 €\n'

  it.each([
    ['UTF-8', utf8(text), 'utf-8'],
    ['UTF-8 with a mark', marked([0xef, 0xbb, 0xbf], utf8(text)), 'utf-8'],
    ['UTF-16 LE with a mark', marked([0xff, 0xfe], utf16(text)), 'utf-16le'],
    ['UTF-16 BE with a mark', marked([0xfe, 0xff], utf16(text, true)), 'utf-16be'],
    ['UTF-16 LE', utf16(text), 'utf-16le'],
    ['UTF-16 BE', utf16(text, true), 'utf-16be'],
    ['Windows-1252', latin1('key,value\nA-1,Zoë Müller \x96 5 \x80\n'), 'windows-1252'],
  ] as const)('%s', (_name, bytes, encoding) => {
    expect(decodeText(bytes)).toEqual({ text, encoding })
  })

  it('has normalized line endings, whichever the file uses', () => {
    expect(decodeText(utf8('a\rb\r\nc\n\r\nd')).text).toBe('a\nb\nc\n\nd')
  })

  it('is read as Windows-1252 even where quotation marks and accents form byte pairs that UTF-8 has too', () => {
    expect(decodeText(latin1('\x84Spa\xdf\x93 f\xfcr alle')).text).toBe('„Spaß“ für alle')
    expect(decodeText(latin1('\xe4\xf6\xfc\xdf \xc4\xd6\xdc')).text).toBe('äöüß ÄÖÜ')
    expect(decodeText(latin1('l\x92\xe9t\xe9\x85 cr\xe9\xe9e, a\xe7\xe3o')).text).toBe('l’été… créée, ação')
  })

  it('is rejected with the line and the byte if a single line has another encoding', () => {
    const bytes = marked([], Uint8Array.from([...utf8('Zoë\nInès\nM'), 0xfc, ...utf8('ller\nAndré\n')]))
    expect(refusalOf(bytes)).toBe(
      'line 3 has a byte that is not UTF-8 (0xFC), while the rest of the text is. Correct that line, or save the whole file as UTF-8.',
    )
  })

  it('a byte order mark means UTF-8 for the whole text', () => {
    expect(refusalOf(marked([0xef, 0xbb, 0xbf], latin1('a\nM\xfcller')))).toContain('line 2 has a byte that is not UTF-8')
  })

  it.each([
    ['Windows-1251', [0xcd, 0xee, 0xeb, 0xe5, 0x20, 0xd0, 0xee, 0xe2, 0xe8, 0xf1, 0xe8]],
    ['GBK', [0xb7, 0xbd, 0xbc, 0xa2, 0xbd, 0xaa, 0xbf, 0xaf]],
    ['Shift JIS', [0x8b, 0xa9, 0x91, 0xe8, 0x95, 0x5c, 0x83, 0x44, 0x83, 0x4b, 0x83, 0x46, 0x83, 0x46, 0x83, 0x50]],
    ['EUC-KR', [0xb0, 0xa1, 0xb3, 0xaa, 0xb4, 0xd9]],
    ['Windows-1250', [0x5a, 0x61, 0xbf, 0xf3, 0xb3, 0xe6]],
  ])('%s is not read as Windows-1252', (_name, bytes) => {
    const found = refusalOf(Uint8Array.from([...utf8('key,value\nA-1,'), ...bytes]))
    expect(found).toContain('neither UTF-8 nor Windows-1252 (see line 2)')
  })

  it('has the encoding that the user chose', () => {
    expect(decodeText(Uint8Array.of(0xcd, 0xee, 0xeb, 0xe5), 'windows-1251').text).toBe('Ноле')
    expect(refusalOf(latin1('a\nM\xfcller'), 'utf-8')).toContain('line 2 has a byte that is not UTF-8 (0xFC)')
  })

  it.each([
    ['PK\x03\x04\x14\x00', 'an Excel workbook or another ZIP file. Save a workbook as “CSV UTF-8” first'],
    ['\x1f\x8b\x08', 'a gzip archive'],
  ])('a binary file is rejected with its type', (begins, message) => {
    expect(refusalOf(latin1(begins))).toContain(message)
  })

  it('gives the same result however the bytes are split into chunks', () => {
    const some = fc.oneof(
      fc.string({ unit: 'grapheme', maxLength: 30 }).map(utf8),
      fc.uint8Array({ maxLength: 30 }),
      fc.string({ maxLength: 30 }).map(it => latin1(`é${it}ü`)),
    )
    const verdict = (pieces: readonly Uint8Array[]) => {
      const evidence = new EncodingDetector()
      for (const piece of pieces) evidence.take(piece)
      try {
        return evidence.encoding()
      } catch (error) {
        return (error as FailureError).message
      }
    }
    fc.assert(
      fc.property(some, fc.nat(30), (bytes, cut) => {
        expect(verdict([bytes.subarray(0, cut), bytes.subarray(cut)])).toBe(verdict([bytes]))
      }),
    )
  })

  it('valid UTF-8 without zeros is always UTF-8', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), text => {
        const clean = text.replaceAll(/[\0\r\uFEFF]/g, '')
        fc.pre(!/^(PK|PAR1|Obj)/.test(clean))
        expect(decodeText(utf8(clean))).toEqual({ text: clean, encoding: 'utf-8' })
      }),
    )
  })
})
