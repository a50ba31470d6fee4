package dev.starling.migrate.keepalived;

/** The limits of one import. They count all hosts together, so that it fits the default heap. */
final class Budget {
  static final int FILE_BYTES = 1024 * 1024;
  static final int LINE_LENGTH = 4096;
  static final int DEPTH = 16;
  static final int HOSTS = 64;
  static final int FOLDER_ENTRIES = 10_000;

  private static final int LINES = 100_000;
  private static final int WORDS = 200_000;
  private static final int CHARACTERS = 8 * FILE_BYTES;
  private static final int FILES = 2_000;

  private int lines;
  private int words;
  private int characters;
  private int files;

  void line(Place place) {
    require(++lines <= LINES, place, LINES + " lines");
  }

  void word(Place place) {
    require(++words <= WORDS, place, WORDS + " words");
  }

  void characters(int count, Place place) {
    characters += count;
    require(characters <= CHARACTERS, place, CHARACTERS + " characters");
  }

  void file(Place place) {
    require(++files <= FILES, place, FILES + " files and folders");
  }

  private static void require(boolean within, Place place, String limit) {
    if (!within) {
      throw new ImportException(
          place,
          "the files have more than "
              + limit
              + " with their includes and definitions; remove the virtual_server blocks, or"
              + " convert them in parts");
    }
  }
}
