// The used part of WebAssembly's JavaScript interface, which @types/node lacks.
declare global {
  namespace WebAssembly {
    class Module {
      constructor(bytes: Uint8Array);
    }
    type Imports = object;
    class Instance {
      constructor(module: Module, imports: Imports);
      readonly exports: { readonly mem: { readonly buffer: ArrayBuffer } };
    }
  }
}

export {};
