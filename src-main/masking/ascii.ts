// Character codes for the loops that examine records without decoding them. JSON's punctuation is in json-bytes.ts.

export const space = 0x20
export const percentSign = 0x25
export const openParenthesis = 0x28
export const plusSign = 0x2b
export const hyphen = 0x2d
export const dot = 0x2e
export const digitZero = 0x30
export const digitNine = 0x39
export const lessThan = 0x3c
export const equalsSign = 0x3d
export const atSign = 0x40
export const capitalW = 0x57
export const letterA = 0x61
export const letterE = 0x65
export const letterF = 0x66
export const letterN = 0x6e
export const letterT = 0x74
export const letterY = 0x79
export const firstNonAscii = 0x80

export const isDigitCode = (code: number): boolean => code >= 0x30 && code <= 0x39
export const isUppercaseCode = (code: number): boolean => code >= 0x41 && code <= 0x5a
export const isLowercaseCode = (code: number): boolean => code >= 0x61 && code <= 0x7a

/** Whether a character is printable ASCII that needs no escape in a JSON string, which excludes the quote and the backslash. */
export const isVerbatimInJson = (code: number): boolean => code >= 0x20 && code <= 0x7e && code !== 0x22 && code !== 0x5c
