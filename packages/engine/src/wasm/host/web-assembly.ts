// Types for the parts of the WebAssembly JavaScript API that we use. @types/node lacks them.
declare global {
  namespace WebAssembly {
    class RuntimeError extends Error {}
    class Module {
      constructor(bytes: Uint8Array);
    }
    /** Go passes each imported function its stack pointer. */
    type Imports = Readonly<Record<string, Readonly<Record<string, (sp: number) => void>>>>;
    class Instance {
      constructor(module: Module, imports: Imports);
      readonly exports: { readonly mem: { readonly buffer: ArrayBuffer } };
    }
  }
}

export {};
